import type { Clock } from '../../../../runtime/clock.ts';
import { type Rate, RateLimiter } from '../../../../runtime/rate-limiter.ts';

/** Buckets for each distinct rate. Only configured API keys have one. */
const MAX_CLIENTS = 1_000_000;

/** The token buckets of clients. They survive a reload unless the client's rate changes. */
export class RateLimits {
  readonly #clock: Clock;
  readonly #byRate = new Map<string, RateLimiter>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  async take(client: string, rate: Rate, calls: number): Promise<boolean> {
    const key = `${rate.perSecond} ${rate.burst}`;
    const limiter = this.#byRate.get(key) ?? new RateLimiter(rate, MAX_CLIENTS);
    this.#byRate.set(key, limiter);
    return limiter.take(client, calls, this.#clock.monotonicMs());
  }
}
