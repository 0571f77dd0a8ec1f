import type * as z from 'zod';
import {
  earningsSummarySchema,
  type FishermanStatus,
  type GatewayStatus,
  gatewayReadinessSchema,
  type RoleState,
  type ServicerStatus,
  servicerReadinessSchema,
  type Traffic,
} from '#api/routes/relays/relay-status.ts';
import { ANSWER } from '#chain/relays/relay.ts';
import { addSums, type Earnings, earningsSchema, withNet } from '../../earnings/earnings.ts';
import { parseJson } from '../../wire/json-text.ts';
import { readSeries, type Series, sumBy } from './counters.ts';
import { readOwnUrls } from './own-urls.ts';
import {
  findBalanceProblems,
  findGatewayProblems,
  findLowStakeProblems,
  findPayProblems,
  findProcessProblems,
  findServicerProblems,
  findUrlProblems,
} from './problems.ts';

/** `potoroo servicer earnings` lists the older ones. */
const MAX_SESSIONS = 10;

const ANSWER_NAMES = new Map(Object.entries(ANSWER).map(([name, code]) => [String(code), name]));

/** What was read from a role. A source that gave no response is null. */
export interface RoleProbe {
  readonly process: 'stopped' | 'starting' | 'listening';
  readonly pid: number | null;
  /** The body of `/v1/ready`. */
  readonly readiness: string | null;
  readonly metrics: string | null;
}

/** @param earningsJson the content of earnings.json */
export function buildServicerStatus(probe: RoleProbe, earningsJson: string | null, nowMs: number): ServicerStatus {
  const readiness = parse(servicerReadinessSchema, probe.readiness);
  const earnings = parse(earningsSchema, earningsJson);
  const state = stateOf(probe.process, readiness);
  return {
    state,
    pid: probe.pid,
    readiness,
    traffic: probe.metrics === null ? null : servicerTraffic(probe.metrics),
    earnings: earnings && summarize(earnings),
    problems: [
      ...(readiness === null ? findProcessProblems('servicer', state) : findServicerProblems(readiness)),
      ...(earnings === null ? [] : findPayProblems(earnings, nowMs)),
    ],
  };
}

function summarize({ settled, sessions, days }: Earnings): ServicerStatus['earnings'] {
  const result = days[0] && { result: { from_day: days[0].day, ...withNet(addSums(days)) } };
  return earningsSummarySchema.parse({ settled, sessions: sessions.slice(-MAX_SESSIONS), ...result });
}

export function buildGatewayStatus(probe: RoleProbe): GatewayStatus {
  const readiness = parse(gatewayReadinessSchema, probe.readiness);
  const state = stateOf(probe.process, readiness);
  const urls = readOwnUrls(probe.metrics ?? '');
  const lowStakes = sumBy(readSeries(probe.metrics ?? '', 'potoroo_gateway_application_low_stake'), 'application');
  return {
    state,
    pid: probe.pid,
    readiness,
    ...(urls.length > 0 && { urls }),
    traffic: probe.metrics === null ? null : gatewayTraffic(probe.metrics),
    problems:
      readiness === null
        ? findProcessProblems('gateway', state)
        : [...findUrlProblems(urls), ...findGatewayProblems(readiness), ...findLowStakeProblems([...lowStakes.keys()])],
  };
}

export function buildFishermanStatus({ process, pid, metrics }: RoleProbe): FishermanStatus {
  const state = stateOf(process, metrics === null ? null : { ready: true });
  const samples = sumBy(readSeries(metrics ?? '', 'potoroo_fisherman_samples_total'), 'result');
  const lowKeys = [...sumBy(readSeries(metrics ?? '', 'potoroo_fisherman_low_balance'), 'address').keys()];
  const problems =
    state === 'ready' ? findBalanceProblems('fisherman', lowKeys) : findProcessProblems('fisherman', state);
  return { state, pid, samples: Object.fromEntries(samples), problems };
}

function stateOf(process: RoleProbe['process'], readiness: { ready: boolean } | null): RoleState {
  if (process !== 'listening') return process;
  if (readiness === null) return 'silent';
  return readiness.ready ? 'ready' : 'not_ready';
}

function servicerTraffic(metrics: string): Traffic {
  const relays = readSeries(metrics, 'potoroo_servicer_relays_total');
  const rejected = relays.filter(({ labels }) => labels.code !== String(ANSWER.SERVED));
  const errors = [
    ...[...sumBy(rejected, 'code')].map(([code, count]) => [ANSWER_NAMES.get(code) ?? code, count] as const),
    ...sumBy(readSeries(metrics, 'potoroo_servicer_batches_refused_total'), 'code'),
    ...sumBy(readSeries(metrics, 'potoroo_servicer_backend_failures_total'), 'cause'),
  ];
  return { services: countByService(relays, rejected), errors: Object.fromEntries(errors) };
}

function gatewayTraffic(metrics: string): Traffic {
  const requests = readSeries(metrics, 'potoroo_gateway_requests_total');
  const failed = requests.filter(({ labels }) => Number(labels.status) >= 500);
  const errors = [
    ...sumBy(readSeries(metrics, 'potoroo_gateway_failed_tries_total'), 'reason'),
    ...sumBy(readSeries(metrics, 'potoroo_gateway_errors_total'), 'code'),
  ];
  return { services: countByService(requests, failed), errors: Object.fromEntries(errors) };
}

function countByService(all: readonly Series[], failed: readonly Series[]): Traffic['services'] {
  const failures = sumBy(failed, 'service');
  const totals = [...sumBy(all, 'service')];
  return Object.fromEntries(totals.map(([id, total]) => [id, { total, failed: failures.get(id) ?? 0 }]));
}

function parse<T>(schema: z.ZodType<T>, json: string | null): T | null {
  return json === null ? null : (schema.safeParse(parseJson(json)).data ?? null);
}
