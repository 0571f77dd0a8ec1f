/** Spaces events by an interval on average. After a pause, a few may follow each other at once. */
export class Pacer {
  readonly #intervalMs: number;
  readonly #savedMs: number;
  #dueMs = Number.NEGATIVE_INFINITY;

  /** @param burst how many events need not wait after a long pause */
  constructor(intervalMs: number, burst: number) {
    this.#intervalMs = intervalMs;
    this.#savedMs = (burst - 1) * intervalMs;
  }

  /** The earliest time of the next event. It is at most an interval after the last one. */
  get dueMs(): number {
    return this.#dueMs;
  }

  /** Counts an event, also one that did not wait until it was due. */
  record(nowMs: number): void {
    this.#dueMs = Math.min(nowMs, Math.max(this.#dueMs, nowMs - this.#savedMs)) + this.#intervalMs;
  }
}
