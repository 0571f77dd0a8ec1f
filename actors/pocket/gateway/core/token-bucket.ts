/** The bucket holds this many seconds' worth of requests. */
const BURST_SECONDS = 1;

/** The token bucket of one API key. */
export class TokenBucket {
  readonly #perSecond: number;
  #left: number;
  #atMs = 0;

  /** @param perSecond 0: no limit */
  constructor(perSecond: number) {
    this.#perSecond = perSecond;
    this.#left = this.#most;
  }

  /** Takes a token. Returns false if none is left. @param nowMs monotonic time */
  take(nowMs: number): boolean {
    if (this.#perSecond === 0) return true;
    const earned = ((nowMs - this.#atMs) / 1_000) * this.#perSecond;
    this.#left = Math.min(this.#most, this.#left + earned);
    this.#atMs = nowMs;
    if (this.#left < 1) return false;
    this.#left--;
    return true;
  }

  get #most(): number {
    return Math.max(1, this.#perSecond * BURST_SECONDS);
  }
}
