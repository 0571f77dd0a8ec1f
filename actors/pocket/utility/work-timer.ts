import type { Clock } from '#runtime/clock.ts';

/**
 * Adds up the steps of a block that grow with its size: verification, the ledger and hashing. The flush and the waits
 * between those steps are left out, because a smaller block would have them too.
 */
export class WorkTimer {
  readonly #clock: Clock;
  #totalMs = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get totalMs(): number {
    return this.#totalMs;
  }

  /** Counts elapsed time and not CPU time, so a starved machine counts as a slow one. */
  async time<T>(step: () => Promise<T>): Promise<T> {
    const beganMs = this.#clock.monotonicMs();
    const result = await step();
    this.add(this.#clock.monotonicMs() - beganMs);
    return result;
  }

  /** Counts a step that another actor has timed. */
  add(tookMs: number): void {
    this.#totalMs += tookMs;
  }
}
