import * as z from 'zod';
import type { Clock } from '../../../../runtime/clock.ts';
import { RateLimiter } from '../../../../runtime/rate-limiter.ts';
import type { NodeApi } from '../../node-api/node-api.ts';

/** Session lookups that are allowed without knowing that the application exists. */
const UNCHECKED_RATE = { perSecond: 20, burst: 50 };
/** The list of applications is read at most this often. */
const REFRESH_MS = 5_000;
const PAGE_SIZE = 1_000;
/** Applications beyond these pages have to share UNCHECKED_RATE. */
const MAX_PAGES = 100;

const pageSchema = z.object({ apps: z.array(z.object({ address: z.string() })), total_pages: z.int() });

/**
 * Limits the node queries that batches for invented applications can cause. A batch's signature covers the session id, so it cannot
 * be verified before the session is looked up. A plain rate limit would let a flood lock out real applications. Above the rate,
 * applications are therefore checked against the list of staked ones.
 */
export class ApplicationFilter {
  readonly #api: Pick<NodeApi, 'ask'>;
  readonly #clock: Clock;
  readonly #unchecked = new RateLimiter(UNCHECKED_RATE, 1);
  #staked: ReadonlySet<string> = new Set();
  #refreshing = Promise.resolve();
  #refreshAtMs = Number.NEGATIVE_INFINITY;

  constructor(api: Pick<NodeApi, 'ask'>, clock: Clock) {
    this.#api = api;
    this.#clock = clock;
  }

  /** @param application 40 hex digits */
  async canLookUp(application: string): Promise<boolean> {
    const nowMs = this.#clock.monotonicMs();
    if (this.#staked.has(application) || this.#unchecked.take('', 1, nowMs)) return true;
    if (nowMs >= this.#refreshAtMs) this.#refreshing = this.#refresh();
    await this.#refreshing;
    return this.#staked.has(application);
  }

  async #refresh(): Promise<void> {
    this.#refreshAtMs = Number.POSITIVE_INFINITY;
    try {
      this.#staked = await this.#fetchStaked();
    } catch {
      // The previous list stands. ChainView logs node outages.
    }
    this.#refreshAtMs = this.#clock.monotonicMs() + REFRESH_MS;
  }

  async #fetchStaked(): Promise<Set<string>> {
    const staked = new Set<string>();
    for (let page = 1; page <= MAX_PAGES; page++) {
      const { apps, total_pages } = await this.#api.ask('/v1/query/apps', { page, per_page: PAGE_SIZE }, pageSchema);
      for (const { address } of apps) staked.add(address);
      if (page >= total_pages) break;
    }
    return staked;
  }
}
