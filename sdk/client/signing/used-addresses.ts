import { untilAborted } from '#api/client/abort.ts';
import type { RequestOptions } from '#api/client/connection.ts';
import { BoundedMap } from '#runtime/util/bounded-map.ts';
import type { QueryClient } from '../queries/query-client.ts';

/** About 10 MB. An address that is forgotten is looked up again. */
const MAX_ADDRESSES = 100_000;

interface Lookup {
  readonly addresses: Set<string>;
  readonly done: Promise<void>;
}

const instances = new WeakMap<QueryClient, UsedAddresses>();

/** The addresses that a client has seen with a balance. Concurrent payments share their lookups. */
export class UsedAddresses {
  readonly #node: QueryClient;
  readonly #used = new BoundedMap<string, true>(MAX_ADDRESSES);
  /** It takes addresses until the running lookup has ended. */
  #next: Lookup | undefined;
  #running: Promise<unknown> = Promise.resolve();

  private constructor(node: QueryClient) {
    this.#node = node;
  }

  static of(node: QueryClient): UsedAddresses {
    if (!instances.has(node)) instances.set(node, new UsedAddresses(node));
    return instances.get(node)!;
  }

  /** Those of the hex addresses that have had a balance. */
  async among(addresses: readonly string[], options: RequestOptions): Promise<Set<string>> {
    const unknown = addresses.filter((address) => !this.#used.has(address));
    if (unknown.length > 0) {
      this.#next ??= this.#schedule(options);
      for (const address of unknown) this.#next.addresses.add(address);
      await untilAborted(this.#next.done, options.signal);
    }
    return new Set(addresses.filter((address) => this.#used.has(address)));
  }

  /** One caller's signal must not end it. */
  #schedule({ timeoutMs, retries }: RequestOptions): Lookup {
    const addresses = new Set<string>();
    const done = this.#running.then(async () => {
      this.#next = undefined;
      const asked = [...addresses];
      const balances = await this.#node.balancesOf(asked, { timeoutMs, retries });
      for (const [at, address] of asked.entries()) if (balances[at]! > 0n) this.#used.set(address, true);
    });
    this.#running = done.catch(() => {});
    return { addresses, done };
  }
}
