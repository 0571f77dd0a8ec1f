import type { Clock } from '#runtime/clock.ts';
import type { RecentTransactions } from '../tip/recent-transactions.ts';

/** Most transactions are committed within this many blocks. */
export const OVERDUE_BLOCKS = 5;
/** Waiters that are woken in one turn of the event loop, so that other requests are served in between. */
const WOKEN_AT_ONCE = 256;
/** One timer ends all waits, at most this late. */
const TICK_MS = 100;
/** The wait of a client that has hung up ends within this time. */
const HANG_UP_MS = 1_000;

/** With `overdue`, the transaction may have been dropped, or be in a block that was not announced. */
export type WaitEnd = 'committed' | 'overdue' | 'ended';

export interface Watched {
  readonly hash: Uint8Array;
  readonly deadlineMs: number;
  readonly response: { readonly destroyed: boolean };
}

/** Matches the hashes of committed blocks with the transactions that clients wait for. */
export class CommitWatch<W extends Watched> {
  readonly #clock: Clock;
  readonly #recent: Pick<RecentTransactions, 'has'>;
  readonly #wake: (waiter: W, end: WaitEnd) => void;
  /** By the number of blocks that they have waited. */
  #groups: W[][] = [[]];
  #height: bigint | null = null;
  /** Invariant: no deadline is earlier. */
  #sweepAtMs = 0;
  /** Null while nobody waits. */
  #cancelTick: (() => void) | null = null;
  #isStopped = false;

  /** @param wake is called once for each call of `watch` */
  constructor(clock: Clock, recent: Pick<RecentTransactions, 'has'>, wake: (waiter: W, end: WaitEnd) => void) {
    this.#clock = clock;
    this.#recent = recent;
    this.#wake = wake;
  }

  watch(waiter: W): void {
    // A block may be announced before the submission of its transaction is answered.
    if (this.#recent.has(waiter.hash)) this.#wake(waiter, 'committed');
    else if (this.#isStopped || isOver(waiter, this.#clock.monotonicMs())) this.#wake(waiter, 'ended');
    else {
      this.#groups[0]!.push(waiter);
      this.#sweepAtMs = Math.min(this.#sweepAtMs, waiter.deadlineMs);
      this.#cancelTick ??= this.#tickLater();
    }
  }

  /** Call it once the index has the block. */
  onCommit(height: bigint): void {
    this.#wakeIf('committed', ({ hash }) => this.#recent.has(hash));
    if (this.#height !== null && height !== this.#height + 1n) this.reset();
    this.#height = height;
    if (this.#groups.unshift([]) > OVERDUE_BLOCKS) this.#wakeAll('overdue', this.#groups.pop()!);
  }

  /** Call it when events may have been lost, or the chain may have been rolled back. */
  reset(): void {
    this.#height = null;
    this.#wakeIf('overdue', () => true);
  }

  /** Ends every wait, also later ones. */
  stop(): void {
    this.#isStopped = true;
    this.#cancelTick?.();
    this.#wakeIf('ended', () => true);
  }

  #tickLater(): () => void {
    return this.#clock.after(TICK_MS, () => {
      const nowMs = this.#clock.monotonicMs();
      if (nowMs >= this.#sweepAtMs) this.#sweep(nowMs);
      this.#cancelTick = this.#groups.some((group) => group.length > 0) ? this.#tickLater() : null;
    });
  }

  #sweep(nowMs: number): void {
    this.#wakeIf('ended', (waiter) => isOver(waiter, nowMs));
    this.#sweepAtMs = nowMs + HANG_UP_MS;
    for (const group of this.#groups) {
      for (const { deadlineMs } of group) this.#sweepAtMs = Math.min(this.#sweepAtMs, deadlineMs);
    }
  }

  #wakeIf(end: WaitEnd, isDue: (waiter: W) => boolean): void {
    const due: W[] = [];
    this.#groups = this.#groups.map((group) => {
      const rest: W[] = [];
      for (const waiter of group) (isDue(waiter) ? due : rest).push(waiter);
      return rest;
    });
    this.#wakeAll(end, due);
  }

  #wakeAll(end: WaitEnd, due: W[]): void {
    for (const waiter of due.splice(0, WOKEN_AT_ONCE)) this.#wake(waiter, end);
    if (due.length > 0) this.#clock.after(0, () => this.#wakeAll(end, due));
  }
}

function isOver({ deadlineMs, response }: Watched, nowMs: number): boolean {
  return deadlineMs <= nowMs || response.destroyed;
}
