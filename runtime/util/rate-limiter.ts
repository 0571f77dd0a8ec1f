import { BoundedMap } from './bounded-map.ts';

export interface Rate {
  readonly perSecond: number;
  readonly burst: number;
}

interface Bucket {
  tokens: number;
  atMs: number;
}

/** A token bucket per key. At the limit, the least recently used key is evicted, which refills its bucket. */
export class RateLimiter {
  readonly #rate: Rate;
  readonly #buckets: BoundedMap<string, Bucket>;

  constructor(rate: Rate, maxKeys: number) {
    this.#rate = rate;
    this.#buckets = new BoundedMap(maxKeys);
  }

  /** Takes `amount` tokens of the key if it has them. */
  take(key: string, amount: number, nowMs: number): boolean {
    const bucket = this.#refilled(key, nowMs);
    this.#buckets.setNewest(key, bucket);
    if (bucket.tokens < amount) return false;
    bucket.tokens -= amount;
    return true;
  }

  #refilled(key: string, nowMs: number): Bucket {
    const bucket = this.#buckets.get(key) ?? { tokens: this.#rate.burst, atMs: nowMs };
    const passedMs = Math.max(0, nowMs - bucket.atMs);
    bucket.tokens = Math.min(this.#rate.burst, bucket.tokens + (passedMs * this.#rate.perSecond) / 1_000);
    bucket.atMs = nowMs;
    return bucket;
  }
}
