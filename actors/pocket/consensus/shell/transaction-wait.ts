import type { Clock } from '#runtime/clock.ts';
import type { State } from '../core/state.ts';
import { isBeforeGenesis } from '../core/voting/schedule.ts';

/** Several failed rounds in a row take less. */
const OVERDUE_MS = 60_000;

/** Measures how long transactions have waited at one height, while nothing known has kept its block away. */
export class TransactionWait {
  readonly #clock: Pick<Clock, 'monotonicMs'>;
  /** The height at which transactions wait, and when its block was due. Null if no block is expected. */
  #due: { readonly height: bigint; readonly atMs: number } | null = null;
  /** Since when a quorum is reachable. Null while none is. */
  #quorumMs: number | null = null;

  constructor(clock: Pick<Clock, 'monotonicMs'>) {
    this.#clock = clock;
  }

  get hasQuorum(): boolean {
    return this.#quorumMs !== null;
  }

  /** Seconds for which the block has been due with a quorum, if that is too long. Otherwise 0. */
  get overdueSeconds(): number {
    if (this.#due === null || this.#quorumMs === null) return 0;
    const waitedMs = this.#clock.monotonicMs() - Math.max(this.#due.atMs, this.#quorumMs);
    return waitedMs > OVERDUE_MS ? Math.floor(waitedMs / 1_000) : 0;
  }

  /** Call after each input of the core. */
  observe(state: State): void {
    const { height, settings } = state;
    if (!isBlockExpected(state)) this.#due = null;
    else if (this.#due?.height !== height)
      this.#due = { height, atMs: this.#clock.monotonicMs() + settings.blockIntervalMs };
  }

  setQuorum(hasQuorum: boolean): void {
    this.#quorumMs = hasQuorum ? (this.#quorumMs ?? this.#clock.monotonicMs()) : null;
  }
}

function isBlockExpected(state: State): boolean {
  const { mempool, manual, catchup, height, settings } = state;
  return mempool > 0 && !manual && !catchup && !isBeforeGenesis(state) && height <= (settings.haltHeight ?? height);
}
