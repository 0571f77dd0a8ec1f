import type { ConsensusState } from '#actors/pocket/consensus/protocol.ts';
import type { ActorStats } from '#api/routes/diagnostics.ts';
import type { NodeEvent } from '#api/routes/events.ts';
import type { ActorStatus } from '#runtime/supervision/child-spec.ts';
import { cached } from '../../core/cached.ts';
import type { Serializable } from '../../core/json.ts';
import { CpuUsage } from '../../core/live/cpu-usage.ts';
import { type LastCommit, measurePace, PACE_BLOCKS } from '../../core/live/pace.ts';
import { redactText } from '../../core/redact.ts';
import type { ApiContext } from '../context.ts';
import { HEALTH_TIMEOUT_MS, type NodeState } from '../node-state.ts';

/** Slightly less than the one-second interval of `node` events. */
const CACHE_MS = 900;

/** Collects the node's statistics on demand. Concurrent callers share one result. */
export class NodeStats {
  readonly actors: () => Promise<ActorStats[]>;
  readonly node: () => Promise<Serializable<NodeEvent>>;
  readonly #context: ApiContext;
  readonly #state: NodeState;
  readonly #cpuUsage = new CpuUsage();
  #lastCommit: LastCommit = { height: -1n, seenAtMs: 0, isLive: false };

  constructor(context: ApiContext, state: NodeState) {
    this.#context = context;
    this.#state = state;
    this.actors = cached(context.clock, CACHE_MS, () => this.readActors());
    this.node = cached(context.clock, CACHE_MS, () => this.#sample());
  }

  /** The block of this height was committed just now. */
  onCommit(height: bigint): void {
    const last = this.#lastCommit.height;
    if (height > last) this.#lastCommit = { height, seenAtMs: this.#context.clock.now(), isLive: height === last + 1n };
  }

  /** @param consensus its current state; null if unknown */
  lastCommit(consensus: Pick<ConsensusState, 'syncing'> | null): LastCommit {
    return consensus?.syncing === false ? this.#lastCommit : { ...this.#lastCommit, isLive: false };
  }

  async #sample(): Promise<Serializable<NodeEvent>> {
    const { clock, version, queries, utility } = this.#context;
    const options = { timeoutMs: HEALTH_TIMEOUT_MS };
    const [health, consensus, mempool, pace, actors] = await Promise.all([
      this.#state.health(),
      nullOnError(this.#state.consensus()),
      nullOnError(utility.ask('load', {}, options)),
      nullOnError(queries.pace(PACE_BLOCKS)),
      nullOnError(this.actors()),
    ]);
    return {
      event: 'node',
      time_ms: clock.now(),
      version,
      health,
      consensus: consensus && {
        height: consensus.height,
        round: consensus.round,
        step: consensus.step,
        sync: consensus.sync,
      },
      mempool,
      ...measurePace(pace ?? [], this.lastCommit(consensus), clock.now()),
      memory_bytes: process.memoryUsage.rss(),
      actors: actors ?? [],
    };
  }

  /** Like `actors`, without the cache. */
  async readActors(): Promise<ActorStats[]> {
    const { actors } = await this.#context.supervisor.ask('actors', {}, { timeoutMs: HEALTH_TIMEOUT_MS });
    return actors.map((actor) => this.#toStats(actor));
  }

  #toStats(actor: ActorStatus): ActorStats {
    const { name, incarnation, lastDeath, uptime_ms, cpu_s, heap_bytes, external_bytes } = actor;
    const atMs = this.#context.clock.monotonicMs();
    const isKnown = cpu_s !== null && uptime_ms !== null;
    return {
      name,
      group: actor.group,
      phase: actor.phase,
      restarts: actor.restarts,
      uptime_s: uptime_ms === null ? null : Math.round(uptime_ms / 1_000),
      recovery_ms: actor.recovery_ms === null ? null : Math.round(actor.recovery_ms),
      last_death: lastDeath && {
        time: new Date(lastDeath.at_ms).toISOString(),
        code: lastDeath.code,
        message: redactText(lastDeath.message),
        report: lastDeath.report?.replace(/\.json$/, '') ?? null,
      },
      ...(actor.outages && {
        outages: actor.outages.map(({ at_ms, code, recovery_ms }) => ({
          time: new Date(at_ms).toISOString(),
          code,
          recovery_ms: recovery_ms === null ? null : Math.round(recovery_ms),
        })),
      }),
      mailbox: actor.waiting,
      delay_ms: actor.delay_ms === null ? null : Math.round(actor.delay_ms),
      cpu: isKnown ? this.#cpuUsage.record({ name, incarnation, uptimeMs: uptime_ms, atMs, cpuSeconds: cpu_s }) : null,
      memory_bytes: heap_bytes === null ? null : heap_bytes + (external_bytes ?? 0),
      heap_bytes,
      live_heap_bytes: actor.live_heap_bytes,
      external_bytes,
    };
  }
}

export function nullOnError<T>(answer: Promise<T>): Promise<T | null> {
  return answer.catch(() => null);
}
