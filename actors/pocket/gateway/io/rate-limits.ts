import type { Clock } from '#runtime/clock.ts';
import type { SharedRateLimiter } from '#runtime/io/valkey/rate-limiter.ts';
import { type Rate, RateLimiter } from '#runtime/util/rate-limiter.ts';
import type { GatewayMetrics } from '../metrics.ts';

/** Buckets for each distinct rate. Only configured API keys have one. */
const MAX_CLIENTS = 1_000_000;

/** The token buckets of clients, in this process or on Valkey. They survive a reload unless the rate changes. */
export class RateLimits {
  readonly #clock: Clock;
  readonly #metrics: Pick<GatewayMetrics, 'localRateChecks'>;
  readonly #shared: SharedRateLimiter | undefined;
  readonly #byRate = new Map<string, RateLimiter>();

  constructor(clock: Clock, metrics: Pick<GatewayMetrics, 'localRateChecks'>, shared?: SharedRateLimiter) {
    this.#clock = clock;
    this.#metrics = metrics;
    this.#shared = shared;
  }

  /** While Valkey is down, each gateway enforces the whole limit by itself instead of refusing all clients. */
  async take(client: string, rate: Rate, calls: number): Promise<boolean> {
    try {
      if (this.#shared !== undefined) return (await this.#shared.take(client, { ...rate, cost: calls })) === 0;
    } catch {
      this.#metrics.localRateChecks.inc();
    }
    const key = `${rate.perSecond} ${rate.burst}`;
    const limiter = this.#byRate.get(key) ?? new RateLimiter(rate, MAX_CLIENTS);
    this.#byRate.set(key, limiter);
    return limiter.take(client, calls, this.#clock.monotonicMs());
  }
}
