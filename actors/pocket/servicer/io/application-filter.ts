import { type NodeApi, PINNED } from '#actors/pocket/relay/chain/node-api.ts';
import { readAllPages } from '#api/client/paging.ts';
import { listApplications } from '#api/routes/actors.ts';
import type { Clock } from '#runtime/clock.ts';
import { RateLimiter } from '#runtime/util/rate-limiter.ts';

/** Session lookups that are allowed without knowing that the application exists. */
const UNCHECKED_RATE = { perSecond: 20, burst: 50 };
/** The list of applications is read at most this often. */
const REFRESH_MS = 5_000;
/** Applications beyond these pages have to share UNCHECKED_RATE. */
const MAX_PAGES = 100;

/**
 * Limits the node queries that batches for invented applications can cause. A batch's signature covers the session id,
 * so it cannot be verified before the session is looked up. A plain rate limit would let a flood lock out real
 * applications. Above the rate, applications are therefore checked against the list of staked ones.
 */
export class ApplicationFilter {
  readonly #api: NodeApi;
  readonly #clock: Clock;
  readonly #unchecked = new RateLimiter(UNCHECKED_RATE, 1);
  #staked: ReadonlySet<string> = new Set();
  #refreshing = Promise.resolve();
  #refreshAtMs = Number.NEGATIVE_INFINITY;

  constructor(api: NodeApi, clock: Clock) {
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
      const options = { ...PINNED, maxPages: MAX_PAGES };
      const addressesOf = ({ apps }: { apps: { address: string }[] }) => apps.map(({ address }) => address);
      this.#staked = new Set(await readAllPages(this.#api, listApplications, {}, addressesOf, options));
    } catch {
      // The previous list stands. ChainView logs node outages.
    }
    this.#refreshAtMs = this.#clock.monotonicMs() + REFRESH_MS;
  }
}
