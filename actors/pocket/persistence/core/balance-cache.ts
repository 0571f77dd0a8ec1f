import { LruMap } from '../../../../wasm/lru.ts';
import { addressHex } from '../../chain/encoding/address.ts';
import type { AccountRow } from '../protocol.ts';

/** About 10 MB. Most reads are for the senders of waiting transactions, again and again. */
const MAX_ENTRIES = 25_000;

/** The latest committed balances of accounts, or of pools, that were asked for or changed, by hex address; null for one that is absent. */
export class BalanceCache {
  readonly #amounts = new LruMap<string, bigint | null>(MAX_ENTRIES);

  /** Undefined if unknown. */
  get(address: string): bigint | null | undefined {
    return this.#amounts.get(address);
  }

  put(address: string, amount: bigint | null): void {
    this.#amounts.set(address, amount);
  }

  /** Brings what is cached to the state of the next block. */
  apply(changes: readonly AccountRow[]): void {
    for (const { address, amount } of changes) this.#amounts.set(addressHex(address), amount);
  }
}
