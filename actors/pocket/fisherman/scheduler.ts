import type { Logger } from 'pino';
import type { NodeApi } from '#actors/pocket/relay/chain/node-api.ts';
import { fetchSession, OPEN_SESSION, type Session } from '#actors/pocket/relay/chain/session-api.ts';
import { readAllPages } from '#api/client/paging.ts';
import { listFishermanSessions } from '#api/routes/relays/relays.ts';
import { toHex } from '#chain/encoding/hex.ts';
import type { Sample } from '#chain/transactions/report-proof.ts';
import type { Clock } from '#runtime/clock.ts';
import { hasCode, toErrorRecord } from '#runtime/errors.ts';
import type { Random } from '#runtime/random.ts';
import type { FishermanConfig } from './config.ts';
import { runRound } from './core/round.ts';
import { type Sampler, toSampler } from './core/samplers.ts';
import { GatewayClient, SESSION_CHANGE_REASONS } from './io/gateway-client.ts';
import type { SampleStore, SessionSamples } from './io/sample-store.ts';
import type { FishermanMetrics } from './metrics.ts';

/** Further rounds are dropped. Each holds a connection and up to 1 MiB for each servicer. */
const MAX_ROUNDS = 32;
/** One slow servicer must not delay a round until its session is over. It is still sampled. */
const HEIGHT_TIMEOUT_MS = 2_000;
/** Servicers may start together with the fisherman, as in a local network. Their failures count only after this. */
const WARM_UP_MS = 30_000;
/** The gateway polls its own node, so it may change to the next session this much earlier or later than the fisherman. */
const SESSION_SKEW_MS = 5_000;

export interface SchedulerOptions {
  readonly config: FishermanConfig;
  /** Hex addresses of the fisherman's keys. */
  readonly fishermen: readonly string[];
  readonly api: NodeApi;
  readonly store: SampleStore;
  readonly metrics: FishermanMetrics;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
}

/** A session that is being sampled. */
interface Assignment {
  readonly session: Session;
  readonly sampler: Sampler;
  readonly gateway: GatewayClient;
  readonly samples: SessionSamples;
  /** Monotonic time at which the fisherman found the session. */
  readonly foundMs: number;
  /** When the remaining rounds are due, in fractional blocks since the session began. */
  times: number[];
  /** Each reason is logged once for a session. */
  readonly warnings: Set<string>;
}

/** Finds the fisherman's sessions, and runs their rounds at random times. */
export class Scheduler {
  readonly #options: SchedulerOptions;
  readonly #warmAtMs: number;
  #config: FishermanConfig;
  /** By URL and API key. */
  readonly #gateways = new Map<string, GatewayClient>();
  readonly #timers = new Set<() => void>();
  #assignments: Assignment[] = [];
  #height = -1n;
  #blockIntervalMs = 0;
  #sessionHeight = -1n;
  /** The sessions' states that were last logged. */
  #summary = '';
  #rounds = 0;
  #isStopped = false;

  constructor(options: SchedulerOptions) {
    this.#options = options;
    this.#config = options.config;
    this.#warmAtMs = options.clock.monotonicMs() + WARM_UP_MS;
  }

  /** Takes effect in the next session. */
  reconfigure(config: FishermanConfig): void {
    this.#config = config;
  }

  /**
   * Starts the rounds that are due before the next block.
   * @param sessionHeight the start of the session of the next block
   * @throws the errors of NodeApi
   */
  async follow(height: bigint, sessionHeight: bigint, blockIntervalMs: number): Promise<void> {
    this.#height = height;
    this.#blockIntervalMs = blockIntervalMs;
    const elapsed = Number(height + 1n - sessionHeight);
    if (sessionHeight !== this.#sessionHeight) {
      this.#assignments = await this.#findAssignments(height + 1n, elapsed);
      this.#sessionHeight = sessionHeight;
    }
    if (this.#isStopped) return;
    for (const assignment of this.#assignments) {
      for (const time of assignment.times.filter((one) => one < elapsed + 1)) {
        const cancel = this.#options.clock.after((time % 1) * blockIntervalMs, () => {
          this.#timers.delete(cancel);
          void this.#sample(assignment);
        });
        this.#timers.add(cancel);
      }
      assignment.times = assignment.times.filter((one) => one >= elapsed + 1);
    }
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    for (const cancel of this.#timers) cancel();
    await Promise.all([...this.#gateways.values()].map((gateway) => gateway.close()));
  }

  async #findAssignments(height: bigint, elapsed: number): Promise<Assignment[]> {
    const { fishermen, api, metrics, clock, log } = this.#options;
    const assignments: Assignment[] = [];
    const counts = { sampled: 0, no_gateway: 0, no_sampler: 0, one_servicer: 0 };
    for (const fisherman of fishermen) {
      const request = { address: fisherman, session_height: height };
      const listed = await readAllPages(api, listFishermanSessions, request, (page) => page.sessions, OPEN_SESSION);
      for (const { application, service } of listed) {
        const gateway = this.#gatewayOf(application);
        const { services } = this.#config;
        const settings = Object.hasOwn(services, service) ? services[service] : undefined;
        if (gateway === undefined || settings === undefined) {
          counts[gateway === undefined ? 'no_gateway' : 'no_sampler']++;
          continue;
        }
        const session = await fetchSession(api, application, service, height, OPEN_SESSION).catch((error: unknown) => {
          if (!hasCode(error, 'SESSION_EMPTY')) throw error;
        });
        if (session === undefined || session.servicers.length < 2) {
          counts.one_servicer++;
          continue;
        }
        counts.sampled++;
        const id = { fisherman, application, service, session_height: String(session.session_height) };
        assignments.push({
          session,
          gateway,
          sampler: toSampler(settings),
          samples: this.#options.store.open(id),
          foundMs: clock.monotonicMs(),
          times: this.#drawTimes(session).filter((time) => time >= elapsed),
          warnings: new Set(),
        });
      }
    }
    for (const [state, count] of Object.entries(counts)) metrics.sessions.set({ state }, count);
    if (JSON.stringify(counts) !== this.#summary) {
      this.#summary = JSON.stringify(counts);
      if (counts.sampled > 0) log.info(counts, 'sampling sessions');
      else
        log.warn(
          counts,
          'nothing to sample: check the stake, fisherman_allow_list, fisherman.gateways and fisherman.services',
        );
    }
    return assignments;
  }

  #gatewayOf(application: string): GatewayClient | undefined {
    const entry = this.#config.gateways.find((one) => one.application === application);
    if (entry === undefined) return undefined;
    const key = `${entry.url} ${entry.api_key}`;
    return this.#gateways.getOrInsertComputed(key, () => new GatewayClient(entry, this.#options.clock));
  }

  #drawTimes({ num_session_blocks }: Session): number[] {
    const { random } = this.#options;
    return Array.from(
      { length: this.#config.samples_per_session },
      () => random.fraction() * Number(num_session_blocks),
    );
  }

  /** Never rejects. */
  async #sample(assignment: Assignment): Promise<void> {
    const { clock, random, log } = this.#options;
    const { timeout_ms } = this.#config;
    const { session, sampler, gateway, samples } = assignment;
    const { application, service } = samples.id;
    if (session.session_height !== this.#sessionHeight) return;
    if (this.#rounds >= MAX_ROUNDS) return this.#warn(assignment, `${MAX_ROUNDS} rounds are in progress`);
    const isWarm = clock.monotonicMs() >= this.#warmAtMs;
    const isEarly = clock.monotonicMs() < assignment.foundMs + SESSION_SKEW_MS;
    this.#rounds++;
    try {
      const round = await runRound({
        sampler,
        application,
        random,
        servicers: session.servicers.length,
        ask: async (position, request, purpose) => {
          const timeoutMs = purpose === 'height' ? Math.min(HEIGHT_TIMEOUT_MS, timeout_ms) : timeout_ms;
          const reply = await gateway.ask(
            { session, service, servicer: session.servicers[position]! },
            request,
            timeoutMs,
          );
          if (reply.kind !== 'unknown') return reply;
          const isExpected = SESSION_CHANGE_REASONS.has(reply.reason) && (isEarly || this.#isEnding(session));
          if (!isExpected) this.#warn(assignment, reply.reason);
          return reply;
        },
      });
      const counted = round.map((sample) => (isWarm || sample?.record ? sample : null));
      if (!this.#isStopped) this.#save(assignment, counted);
    } catch (error) {
      log.error({ error: toErrorRecord(error), session: samples.id }, 'failed to save samples');
    } finally {
      this.#rounds--;
    }
  }

  #save({ session, samples }: Assignment, round: readonly (Sample | null)[]): void {
    const counted = new Map(
      round.flatMap((sample, i) => (sample === null ? [] : [[toHex(session.servicers[i]!.address), sample] as const])),
    );
    const isSaved = counted.size > 0 && samples.add(counted);
    for (const sample of round) {
      this.#options.metrics.samples.inc({ service: samples.id.service, result: resultOf(isSaved ? sample : null) });
    }
  }

  /** True if the gateway may be in the next session already. That is always so while the last block is being decided. */
  #isEnding({ session_height, num_session_blocks }: Session): boolean {
    const blocksBeforeLast = Number(session_height + num_session_blocks - 2n - this.#height);
    return blocksBeforeLast * this.#blockIntervalMs < SESSION_SKEW_MS;
  }

  #warn({ samples, warnings }: Assignment, reason: string): void {
    if (this.#isStopped || warnings.has(reason)) return;
    warnings.add(reason);
    this.#options.log.warn({ reason, session: samples.id }, 'a request failed without fault of the servicer');
  }
}

function resultOf(sample: Sample | null): string {
  if (sample === null) return 'discarded';
  if (sample.record === null) return 'unanswered';
  return sample.isCorrect ? 'correct' : 'wrong';
}
