import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { probeRelayRoles } from '#actors/pocket/relay/status/probe.ts';
import { parseJson } from '#actors/pocket/relay/wire/json-text.ts';
import { getCrash, getNodeHistory, listCrashes, listNodeActors } from '#api/routes/diagnostics.ts';
import { getRelayStatus, listEarnings } from '#api/routes/relays/relay-status.ts';
import { homeLayout } from '#config/home-layout.ts';
import { CodedError, toErrorRecord } from '#runtime/errors.ts';
import { crashReportSchema, readRecord, readRecords } from '#runtime/supervision/records/files.ts';
import type { RpcConfig } from '../../config.ts';
import { cached } from '../../core/cached.ts';
import type { Reply } from '../../core/json.ts';
import { checkDiagnosticAccess, checkOrigin } from '../../core/live/origin-check.ts';
import { redactText, redactValue } from '../../core/redact.ts';
import { RPC_ERRORS } from '../../errors.ts';
import type { ApiContext } from '../context.ts';
import type { NodeStats } from '../live/node-stats.ts';
import type { Recorder } from '../live/recorder.ts';
import { register } from '../register.ts';

/** Report files and the relay roles are read at most once per second. */
const CACHE_MS = 1_000;

/** Diagnostic routes for the operator: actor status, recent figures, relay roles and crash reports. */
export function registerDiagnosticRoutes(
  app: FastifyInstance,
  { clock, config, crashes, home }: ApiContext,
  stats: NodeStats,
  recorder: Recorder,
): void {
  const reports = cached(clock, CACHE_MS, async () => reportsIn(crashes));
  const relays = cached(clock, CACHE_MS, async () => {
    const actors = (await stats.actors()).map(({ name }) => name);
    return probeRelayRoles(homeLayout(home), { actors });
  });
  const guarded = { onRequest: diagnosticGuard(config) };
  register(app, listNodeActors, async () => ({ actors: await stats.actors() }), guarded);
  register(app, getNodeHistory, async () => ({ samples: await recorder.history() }), guarded);
  register(app, getRelayStatus, relays, guarded);
  register(
    app,
    listEarnings,
    cached(clock, CACHE_MS, () => earningsOf(home)),
    guarded,
  );
  register(app, listCrashes, reports, guarded);
  register(app, getCrash, ({ name }) => reportOf(crashes, name), guarded);
}

/** Returns a hook that keeps other web sites from reading a diagnostic route. */
export function diagnosticGuard({ cors_origins }: RpcConfig): (request: FastifyRequest) => Promise<void> {
  return async ({ headers }) => {
    checkOrigin(headers, cors_origins);
    checkDiagnosticAccess(headers, cors_origins);
  };
}

/** Parsing drops each session's `reason`, which can quote error messages. The miner replaces the file atomically. */
async function earningsOf(home: string): Promise<Reply<typeof listEarnings>> {
  const text = await readFile(join(homeLayout(home).relays, 'earnings.json'), 'utf8').catch(() => '');
  return listEarnings.response.safeParse(parseJson(text)).data ?? { sessions: [] };
}

function reportsIn(directory: string): Reply<typeof listCrashes> {
  const { records } = readRecords(directory, crashReportSchema);
  return {
    crashes: records.map(({ id, content: { actor, time, reason } }) => ({
      name: id,
      actor,
      time,
      code: reason.code,
      message: redactText(reason.message),
    })),
  };
}

/** @throws REPORT_MISSING, REPORT_UNREADABLE */
function reportOf(directory: string, name: string): Reply<typeof getCrash> {
  try {
    return redactValue(readRecord(directory, name, crashReportSchema).content) as Reply<typeof getCrash>;
  } catch (error) {
    const code = toErrorRecord(error).code as keyof typeof RPC_ERRORS;
    // The original message would reveal the path of the home directory.
    throw code in RPC_ERRORS ? new CodedError(code, RPC_ERRORS[code]) : error;
  }
}
