/** The bucket holds this many seconds' worth of requests. */
const BURST_s = 1;

/** The token bucket of one API key. */
export class TokenBucket {
  readonly #perSecond: number;
  #left: number;
  #at_ms = 0;

  /** @param perSecond 0: no limit */
  constructor(perSecond: number) {
    this.#perSecond = perSecond;
    this.#left = this.#most;
  }

  /** Takes a token. Returns false if none is left. @param now_ms monotonic time */
  take(now_ms: number): boolean {
    if (this.#perSecond === 0) return true;
    const earned = ((now_ms - this.#at_ms) / 1_000) * this.#perSecond;
    this.#left = Math.min(this.#most, this.#left + earned);
    this.#at_ms = now_ms;
    if (this.#left < 1) return false;
    this.#left--;
    return true;
  }

  get #most(): number {
    return Math.max(1, this.#perSecond * BURST_s);
  }
}
