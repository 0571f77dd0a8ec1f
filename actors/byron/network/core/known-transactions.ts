import { toHex } from '#wasm/bytes.ts';
import { LruMap } from '#wasm/lru.ts';

const REMEMBERED = 10_000;

/** Transactions that need not be fetched: those already seen, and those in flight from another peer. */
export class KnownTransactions {
  readonly #seen = new LruMap<string, true>(REMEMBERED);
  readonly #coming = new Map<string, Promise<void>>();

  add(id: Uint8Array): void {
    this.#seen.set(toHex(id), true);
  }

  /**
   * Fetches the offered transactions that are new. Other peers that offer them wait for the result.
   * @param work not called if none is new
   */
  async fetchNew<T extends { readonly id: Uint8Array }>(
    offered: readonly T[],
    work: (fresh: readonly T[]) => Promise<void>,
  ): Promise<void> {
    const coming = (): Promise<void> | undefined =>
      offered.map(({ id }) => this.#coming.get(toHex(id))).find((one) => one !== undefined);
    // Another waiter may have started fetching them in the meantime.
    for (let other = coming(); other; other = coming()) await other;
    const fresh = offered.filter(({ id }) => this.#seen.get(toHex(id)) === undefined);
    if (fresh.length === 0) return;
    const keys = fresh.map(({ id }) => toHex(id));
    const done = work(fresh);
    // Waiters need only the completion, not the error.
    const over = done.catch(() => undefined);
    for (const key of keys) this.#coming.set(key, over);
    try {
      await done;
    } finally {
      for (const key of keys) this.#coming.delete(key);
    }
  }
}
