import { createHistogram, type RecordableHistogram } from 'node:perf_hooks';
import { CHAOS_ACTORS, type ChaosAction } from './plan.ts';

interface RecoveryFigures {
  readonly p50: number;
  readonly p99: number;
  readonly max: number;
}

/** The chaos section of the report. Field names and order are stable. */
export interface ChaosStats {
  readonly seed: number;
  readonly actor_kills: number;
  /** The number of terminated node processes. Suspensions do not count. */
  readonly node_kills: number;
  /** The number of actions per fault, in order of first use. */
  readonly by: Readonly<Record<string, number>>;
  /**
   * Time from crash to recovery, per actor. For `node`: time from the signal, or from the end of the suspension, until
   * the node follows the chain.
   */
  readonly recovery_ms: Readonly<Record<string, RecoveryFigures>>;
}

const NODE = 'node';

/** Collects statistics on chaos actions for a run of any length. */
export class ChaosRecorder {
  readonly #seed: number;
  readonly #by = new Map<string, number>();
  readonly #recoveryMs = new Map<string, RecordableHistogram>();
  #actorKills = 0;
  #nodeKills = 0;

  constructor(seed: number) {
    this.#seed = seed;
  }

  actorHit(actor: string, by: ChaosAction['by'], recoveryMs: number): void {
    this.#actorKills++;
    this.#note(actor, by, recoveryMs);
  }

  nodeHit(by: ChaosAction['by'], recoveryMs: number): void {
    if (by !== 'SIGSTOP') this.#nodeKills++;
    this.#note(NODE, by, recoveryMs);
  }

  figures(): ChaosStats {
    const rows = [...CHAOS_ACTORS, NODE].flatMap((name): [string, RecoveryFigures][] => {
      const values = this.#recoveryMs.get(name);
      return values === undefined ? [] : [[name, recoveryFigures(values)]];
    });
    return {
      seed: this.#seed,
      actor_kills: this.#actorKills,
      node_kills: this.#nodeKills,
      by: Object.fromEntries(this.#by),
      recovery_ms: Object.fromEntries(rows),
    };
  }

  #note(name: string, by: string, recoveryMs: number): void {
    this.#by.set(by, (this.#by.get(by) ?? 0) + 1);
    const recovery = this.#recoveryMs.get(name) ?? createHistogram();
    this.#recoveryMs.set(name, recovery);
    // The histogram accepts only positive integers.
    recovery.record(Math.max(1, Math.round(recoveryMs)));
  }
}

function recoveryFigures(recovery: RecordableHistogram): RecoveryFigures {
  return { p50: recovery.percentile(50), p99: recovery.percentile(99), max: recovery.max };
}
