import { LruMap } from '../../../../wasm/lru.ts';
import { addressHex } from '../../chain/encoding/address.ts';
import type { AccountRow } from '../protocol.ts';

/** About 10 MB. Most reads are repeated lookups of the senders of pending transactions. */
const MAX_ENTRIES = 25_000;

/**
 * Caches the latest committed balances of recently read or changed accounts or pools, by hex address. Null means
 * absent.
 */
export class BalanceCache {
  readonly #amounts = new LruMap<string, bigint | null>(MAX_ENTRIES);

  /** Undefined if unknown. */
  get(address: string): bigint | null | undefined {
    return this.#amounts.get(address);
  }

  put(address: string, amount: bigint | null): void {
    this.#amounts.set(address, amount);
  }

  /** Updates the cache with the changes of the next block. */
  apply(changes: readonly AccountRow[]): void {
    for (const { address, amount } of changes) this.#amounts.set(addressHex(address), amount);
  }
}
