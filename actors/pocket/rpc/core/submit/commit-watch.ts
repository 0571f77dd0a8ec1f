import type { Clock } from '../../../../../runtime/clock.ts';
import type { RecentTransactions } from '../tip/recent-transactions.ts';

/** Most transactions are committed within this many blocks. */
export const OVERDUE_BLOCKS = 5;
/** Waiters that are woken in one turn of the event loop, so that other requests are served in between. */
const WOKEN_AT_ONCE = 256;
/** One timer ends all waits, at most this late. */
const SWEEP_MS = 100;

/** With `overdue`, the transaction may have been dropped, or be in a block that was not announced. */
export type WaitEnd = 'committed' | 'overdue' | 'ended';

interface Waiter {
  readonly hash: Uint8Array;
  blocksLeft: number;
  readonly deadlineMs: number;
  readonly wake: (end: WaitEnd) => void;
}

/** Matches the hashes of committed blocks with the transactions that clients wait for. */
export class CommitWatch {
  readonly #clock: Clock;
  readonly #waiters = new Set<Waiter>();
  readonly #recent: Pick<RecentTransactions, 'has'>;
  #height: bigint | null = null;
  /** Null while nobody waits. */
  #cancelSweep: (() => void) | null = null;
  #isStopped = false;

  constructor(clock: Clock, recent: Pick<RecentTransactions, 'has'>) {
    this.#clock = clock;
    this.#recent = recent;
  }

  /** Calls `wake` once. @returns a function that ends the wait */
  watch(hash: Uint8Array, timeoutMs: number, wake: Waiter['wake']): () => void {
    // A block may be announced before the submission of its transaction is answered.
    const isCommitted = this.#recent.has(hash);
    if (isCommitted || this.#isStopped || timeoutMs <= 0) {
      wake(isCommitted ? 'committed' : 'ended');
      return () => {};
    }
    const end = (): void => {
      if (this.#waiters.delete(waiter)) wake('ended');
    };
    const waiter = { hash, blocksLeft: OVERDUE_BLOCKS, deadlineMs: this.#clock.monotonicMs() + timeoutMs, wake };
    this.#waiters.add(waiter);
    this.#cancelSweep ??= this.#sweepLater();
    return end;
  }

  /** Call it once the index has the block. */
  onCommit(height: bigint): void {
    if (this.#height !== null && height !== this.#height + 1n) this.reset();
    this.#height = height;
    this.#wakeIf('committed', ({ hash }) => this.#recent.has(hash));
    this.#wakeIf('overdue', (waiter) => --waiter.blocksLeft === 0);
  }

  /** Call it when events may have been lost, or the chain may have been rolled back. */
  reset(): void {
    this.#height = null;
    this.#wakeIf('overdue', () => true);
  }

  /** Ends every wait, also later ones. */
  stop(): void {
    this.#isStopped = true;
    this.#cancelSweep?.();
    this.#wakeIf('ended', () => true);
  }

  #sweepLater(): () => void {
    return this.#clock.after(SWEEP_MS, () => {
      const nowMs = this.#clock.monotonicMs();
      this.#wakeIf('ended', ({ deadlineMs }) => deadlineMs <= nowMs);
      this.#cancelSweep = this.#waiters.size > 0 ? this.#sweepLater() : null;
    });
  }

  #wakeIf(end: WaitEnd, isDue: (waiter: Waiter) => boolean): void {
    const due = [...this.#waiters].filter(isDue);
    for (const waiter of due) this.#waiters.delete(waiter);
    const wakeSome = (): void => {
      for (const { wake } of due.splice(0, WOKEN_AT_ONCE)) wake(end);
      if (due.length > 0) this.#clock.after(0, wakeSome);
    };
    wakeSome();
  }
}
