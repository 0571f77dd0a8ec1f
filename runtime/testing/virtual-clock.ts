import type { Clock } from '../clock.ts';

interface Timer {
  readonly dueMs: number;
  readonly order: number;
  readonly callback: () => void;
}

/** A clock that advances only on request. Timers due at the same moment run in the order in which they were set. */
export class VirtualClock implements Clock {
  #nowMs: number;
  /** The offset applied to the wall clock. */
  #aheadMs = 0;
  #order = 0;
  readonly #timers = new Set<Timer>();

  constructor(startMs = 0) {
    this.#nowMs = startMs;
  }

  now(): number {
    return this.#nowMs + this.#aheadMs;
  }

  monotonicNs(): bigint {
    return BigInt(Math.round(this.#nowMs * 1e6));
  }

  monotonicMs(): number {
    return this.#nowMs;
  }

  /** Moves the wall clock forward, or back for a negative number. Timers are not affected. */
  adjust(byMs: number): void {
    this.#aheadMs += byMs;
  }

  after(delayMs: number, callback: () => void): () => void {
    const timer = { dueMs: this.#nowMs + Math.max(0, delayMs), order: this.#order++, callback };
    this.#timers.add(timer);
    return () => this.#timers.delete(timer);
  }

  /** When the next timer is due, ms; undefined if there is none. */
  next(): number | undefined {
    return this.#first()?.dueMs;
  }

  /** Moves to the next timer and runs it; false if there is none. */
  step(): boolean {
    const timer = this.#first();
    if (!timer) return false;
    this.#timers.delete(timer);
    this.#nowMs = timer.dueMs;
    timer.callback();
    return true;
  }

  /** Advances time and runs the timers that become due. @param settle awaited before the first and after each one */
  async advance(durationMs: number, settle?: () => Promise<void>): Promise<void> {
    const endMs = this.#nowMs + durationMs;
    await settle?.();
    for (let dueMs = this.next(); dueMs !== undefined && dueMs <= endMs; dueMs = this.next()) {
      this.step();
      await settle?.();
    }
    this.moveTo(endMs);
  }

  /** Moves time without running timers; only forward and not past the next one. */
  moveTo(timeMs: number): void {
    const limit = this.next() ?? Number.POSITIVE_INFINITY;
    this.#nowMs = Math.max(this.#nowMs, Math.min(timeMs, limit));
  }

  #first(): Timer | undefined {
    let first: Timer | undefined;
    for (const timer of this.#timers) {
      if (!first || timer.dueMs < first.dueMs || (timer.dueMs === first.dueMs && timer.order < first.order))
        first = timer;
    }
    return first;
  }
}
