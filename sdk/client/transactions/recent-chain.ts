import type { CallOptions, RequestOptions } from '#api/client/connection.ts';
import { getHealth } from '#api/routes/node.ts';
import { BoundedMap } from '#runtime/util/bounded-map.ts';
import type { QueryClient } from '../queries/query-client.ts';
import type { Health } from '../queries/types.ts';
import { type ReadinessOptions, waitUntilReady } from './readiness.ts';
import { SharedRead } from './shared-read.ts';

/** A few blocks of a transaction's lifetime. Every response renews the height. */
const HEIGHT_AGE_MS = 2_000;
/** Of the health and the parameters. The default maximum fee allows the cost to double meanwhile. */
const TERMS_AGE_MS = 5_000;

/** One for each account that pays, and for each group that is paid. */
const MAX_READS = 1_000;

const chains = new WeakMap<QueryClient, RecentChain>();

/** What a client has recently read about the chain, so that signing usually needs no request. */
export class RecentChain {
  readonly #node: QueryClient;
  readonly #networkId = new SharedRead<string>();
  readonly #height = new SharedRead<bigint>();
  readonly #health = new SharedRead<Health>();
  readonly #params = new SharedRead<ReadonlyMap<string, string>>();
  readonly #reads = new BoundedMap<string, SharedRead<unknown>>(MAX_READS);
  #signedNetwork: string | undefined;
  #paramsHeight: number | undefined;
  #resets = 0;

  private constructor(node: QueryClient) {
    this.#node = node;
  }

  static of(node: QueryClient): RecentChain {
    if (!chains.has(node)) chains.set(node, new RecentChain(node));
    return chains.get(node)!;
  }

  /** The first result stands: a URL that is moved to another network must get no valid payments. */
  async networkId(options: RequestOptions = {}): Promise<string> {
    this.#signedNetwork ??=
      this.#node.observed.network ?? (await this.#networkId.get(Infinity, options, () => this.#readNetworkId(options)));
    return this.#signedNetwork;
  }

  async height(options: RequestOptions = {}): Promise<bigint> {
    const { height, heightAgeMs } = this.#node.observed;
    return heightAgeMs < HEIGHT_AGE_MS
      ? BigInt(height)
      : this.#height.get(0, options, () => this.#node.height(urgent(options)));
  }

  /** The health of a node that is ready. @throws NODE_SYNCING */
  health(options: ReadinessOptions = {}): Promise<Health> {
    return this.#health.get(this.#maxAgeMs(), options, () => waitUntilReady(this.#node, options));
  }

  params(options: RequestOptions = {}): Promise<ReadonlyMap<string, string>> {
    const { paramsHeight } = this.#node.observed;
    if (paramsHeight !== this.#paramsHeight) this.#params.forget();
    this.#paramsHeight = paramsHeight;
    return this.#params.get(this.#maxAgeMs(), options, () => this.#node.params(urgent(options)));
  }

  /** Any other value, which is kept as long as the parameters. Calls with the same key must read the same thing. */
  read<T>(key: string, options: RequestOptions, read: (options: CallOptions) => Promise<T>): Promise<T> {
    const maxAgeMs = this.#maxAgeMs();
    if (!this.#reads.has(key)) this.#reads.set(key, new SharedRead());
    return (this.#reads.get(key) as SharedRead<T>).get(maxAgeMs, options, () => read(urgent(options)));
  }

  /** Call it when the values of `read` may be out of date. */
  forgetReads(): void {
    this.#reads.clear();
  }

  /** Call it when anything may be out of date. Reading the health again also renews the height. */
  forget(): void {
    this.#health.forget();
    this.#params.forget();
    this.forgetReads();
  }

  /** Nothing is reused unless a recent response has shown that the client is still on the same chain. */
  #maxAgeMs(): number {
    const { heightAgeMs, resets } = this.#node.observed;
    if (resets !== this.#resets) this.forget();
    this.#resets = resets;
    return heightAgeMs < HEIGHT_AGE_MS ? TERMS_AGE_MS : 0;
  }

  async #readNetworkId(options: RequestOptions): Promise<string> {
    return (await this.#node.call(getHealth, undefined, requestOptionsOf(options))).network_id;
  }
}

/** Without the other options of a call, which a query would take for its own. */
export function requestOptionsOf({ signal, timeoutMs, retries }: RequestOptions): RequestOptions {
  return { signal, timeoutMs, retries };
}

/** For a read that may come after a transaction's last valid height is fixed. */
function urgent(options: RequestOptions): CallOptions {
  return { ...options, isUrgent: true };
}
