/** The first wait for an event, and the time that a socket gets to send an event that a check has found. */
const FIRST_WAIT_MS = 5_000;

/** Decides when a subscription is compared with the chain, and when its socket is silent. Times are monotonic. */
export class SilenceWatch {
  readonly #intervalMs: number;
  readonly #firstWaitMs: number;
  /** Doubles with each needless check, until it exceeds the usual pause between events. */
  #waitMs: number;
  #eventMs = Number.NEGATIVE_INFINITY;
  #checkedMs: number;
  #isInDoubt = false;
  /** When a check first found events that the socket had not sent. */
  #missedMs: number | undefined;

  /** @param intervalMs the longest time between two checks */
  constructor(intervalMs: number, nowMs: number) {
    this.#intervalMs = intervalMs;
    this.#firstWaitMs = Math.min(FIRST_WAIT_MS, intervalMs);
    this.#waitMs = this.#firstWaitMs;
    this.#checkedMs = nowMs;
  }

  noteEvent(nowMs: number): void {
    this.#eventMs = nowMs;
    this.#missedMs = undefined;
  }

  noteMove(nowMs: number): void {
    this.#checkedMs = nowMs;
    this.#missedMs = undefined;
  }

  /** Brings the next check forward, even if events keep arriving. */
  doubt(): void {
    this.#isInDoubt = true;
  }

  isDue(nowMs: number): boolean {
    const sinceCheckMs = nowMs - this.#checkedMs;
    if (sinceCheckMs >= (this.#isInDoubt ? this.#firstWaitMs : this.#intervalMs)) return true;
    return Math.min(sinceCheckMs, nowMs - this.#eventMs) >= this.#waitMs;
  }

  beginCheck(): void {
    this.#isInDoubt = false;
  }

  endCheck(hasFoundEvents: boolean, beganMs: number, nowMs: number): void {
    const wasQuiet = beganMs - this.#eventMs >= this.#waitMs;
    this.#checkedMs = nowMs;
    if (hasFoundEvents && this.#eventMs < beganMs) this.#missedMs ??= nowMs;
    // The other backend may be the one on a replaced branch.
    if (hasFoundEvents) this.doubt();
    else if (wasQuiet) this.#waitMs = Math.min(2 * this.#waitMs, this.#intervalMs);
  }

  isSilent(nowMs: number): boolean {
    return nowMs - (this.#missedMs ?? nowMs) >= this.#firstWaitMs;
  }
}
