import type { Peer } from '../../../../../runtime/actor/actor.ts';
import type { MainProtocol } from '../../../../../runtime/actor/main-protocol.ts';
import type { Clock } from '../../../../../runtime/clock.ts';
import type { ActorStatus } from '../../../../../runtime/supervision/child-spec.ts';
import type { ActorStats } from '../../../api/routes/diagnostics.ts';
import type { NodeEvent } from '../../../api/routes/events.ts';
import type { ConsensusState } from '../../../consensus/protocol.ts';
import type { UtilityProtocol } from '../../../utility/protocol.ts';
import { cached } from '../../core/cached.ts';
import type { Serializable } from '../../core/json.ts';
import { CpuUsage } from '../../core/live/cpu-usage.ts';
import { type LastCommit, measurePace, PACE_BLOCKS } from '../../core/live/pace.ts';
import { redactText } from '../../core/redact.ts';
import { HEALTH_TIMEOUT_MS, type NodeState } from '../node-state.ts';
import type { Queries } from '../queries.ts';

/** Slightly less than the one-second interval of `node` events. */
const CACHE_MS = 900;

export interface NodeStatsParts {
  readonly clock: Clock;
  readonly version: string;
  readonly state: NodeState;
  readonly queries: Queries;
  readonly utility: Peer<UtilityProtocol>;
  readonly supervisor: Peer<MainProtocol>;
}

/** Collects the node's statistics on demand. Concurrent callers share one result. */
export class NodeStats {
  readonly actors: () => Promise<ActorStats[]>;
  readonly node: () => Promise<Serializable<NodeEvent>>;
  readonly #parts: NodeStatsParts;
  readonly #shares = new CpuUsage();
  #lastCommit: LastCommit = { height: -1n, seenAtMs: 0, isLive: false };

  constructor(parts: NodeStatsParts) {
    this.#parts = parts;
    this.actors = cached(parts.clock, CACHE_MS, () => this.readActors());
    this.node = cached(parts.clock, CACHE_MS, () => this.#sample());
  }

  /** The block of this height was committed just now. */
  onCommit(height: bigint): void {
    const last = this.#lastCommit.height;
    if (height > last) this.#lastCommit = { height, seenAtMs: this.#parts.clock.now(), isLive: height === last + 1n };
  }

  /** @param consensus its current state; null if unknown */
  lastCommit(consensus: Pick<ConsensusState, 'syncing'> | null): LastCommit {
    return consensus?.syncing === false ? this.#lastCommit : { ...this.#lastCommit, isLive: false };
  }

  async #sample(): Promise<Serializable<NodeEvent>> {
    const { clock, version, state, queries, utility } = this.#parts;
    const options = { timeoutMs: HEALTH_TIMEOUT_MS };
    const [health, consensus, mempool, pace, actors] = await Promise.all([
      state.health(),
      orNull(state.consensus()),
      orNull(utility.ask('load', {}, options)),
      orNull(queries.pace(PACE_BLOCKS)),
      orNull(this.actors()),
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
    const { actors } = await this.#parts.supervisor.ask('actors', {}, { timeoutMs: HEALTH_TIMEOUT_MS });
    return actors.map((actor) => this.#figuresOf(actor));
  }

  #figuresOf(actor: ActorStatus): ActorStats {
    const { name, incarnation, lastDeath, uptime_ms, cpu_s, heap_bytes, external_bytes } = actor;
    const atMs = this.#parts.clock.monotonicMs();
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
      mailbox: actor.waiting,
      delay_ms: actor.delay_ms === null ? null : Math.round(actor.delay_ms),
      cpu: isKnown ? this.#shares.record({ name, incarnation, uptimeMs: uptime_ms, atMs, cpuSeconds: cpu_s }) : null,
      memory_bytes: heap_bytes === null ? null : heap_bytes + (external_bytes ?? 0),
      heap_bytes,
      external_bytes,
    };
  }
}

export function orNull<T>(answer: Promise<T>): Promise<T | null> {
  return answer.catch(() => null);
}
