import type { CallOptions, RequestOptions } from '#api/client/connection.ts';
import { getHealth } from '#api/routes/node.ts';
import type { QueryClient } from '../queries/query-client.ts';
import type { Health } from '../queries/types.ts';
import { type ReadinessOptions, waitUntilReady } from './readiness.ts';
import { SharedRead } from './shared-read.ts';

/** A few blocks of a transaction's lifetime. Every response renews the height. */
const HEIGHT_AGE_MS = 2_000;
/** Of the health and the parameters. The default maximum fee allows the cost to double meanwhile. */
const TERMS_AGE_MS = 5_000;

const chains = new WeakMap<QueryClient, RecentChain>();

/** What a client has recently read about the chain, so that signing usually needs no request. */
export class RecentChain {
  readonly #node: QueryClient;
  readonly #networkId = new SharedRead<string>();
  readonly #height = new SharedRead<bigint>();
  readonly #health = new SharedRead<Health>();
  readonly #params = new SharedRead<ReadonlyMap<string, string>>();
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

  /** Call it when the health or the parameters may be out of date. Reading them again also renews the height. */
  forget(): void {
    this.#health.forget();
    this.#params.forget();
  }

  /** Nothing is reused unless a recent response has shown that the client is still on the same chain. */
  #maxAgeMs(): number {
    const { heightAgeMs, resets } = this.#node.observed;
    if (resets !== this.#resets) this.forget();
    this.#resets = resets;
    return heightAgeMs < HEIGHT_AGE_MS ? TERMS_AGE_MS : 0;
  }

  async #readNetworkId({ signal, timeoutMs, retries }: RequestOptions): Promise<string> {
    return (await this.#node.call(getHealth, undefined, { signal, timeoutMs, retries })).network_id;
  }
}

/** For a read that may come after a transaction's last valid height is fixed. */
function urgent(options: RequestOptions): CallOptions {
  return { ...options, isUrgent: true };
}
