import { hashSlices } from '../../../../wasm/hash/hash-slices.ts';
import { ABSENT, fitted, KeyTable } from '../../../../wasm/key-table.ts';
import { copyBytes } from '../../../../wasm/slices.ts';
import { ADDRESS_BYTES } from '../../chain/encoding/address.ts';
import type { HashList } from '../../chain/encoding/hash-list.ts';
import { HASH_BYTES } from '../../chain/encoding/sizes.ts';
import { AMOUNT_BYTES, type AmountList, BALANCE_BYTES, type BalanceList } from '../../chain/state/balance-list.ts';

/** About 50 ms of hashing. */
const SLICE_ACCOUNTS = 32_768;

/** Balances by address, at about 50 bytes each and without an object for any. An account is never removed. */
export class BalanceTable {
  readonly #addresses = new KeyTable(ADDRESS_BYTES);
  /** By entry number. */
  #amounts: AmountList = new Uint8Array();

  /** Sets the balances of the list. */
  apply(list: BalanceList): void {
    const addresses = this.#addresses;
    for (let at = 0; at < list.length; at += BALANCE_BYTES) {
      const target = addresses.add(list, at) * AMOUNT_BYTES;
      if (target === this.#amounts.length) this.#amounts = fitted(this.#amounts, addresses.capacity * AMOUNT_BYTES);
      copyBytes(list, at + ADDRESS_BYTES, at + BALANCE_BYTES, this.#amounts, target);
    }
  }

  /** Copies the amount of the address at `index` to the same index of `amounts`. False if the table lacks it. */
  read(addresses: Uint8Array, index: number, amounts: AmountList): boolean {
    const entry = this.#addresses.find(addresses, index * ADDRESS_BYTES);
    if (entry === ABSENT) return false;
    copyBytes(this.#amounts, entry * AMOUNT_BYTES, (entry + 1) * AMOUNT_BYTES, amounts, index * AMOUNT_BYTES);
    return true;
  }

  /**
   * Copies of all balances, in slices that each cover a range of trie paths. Inserting such slices hashes each trie node about
   * once, as one large update would, but needs little memory and can pause between them.
   */
  *slicesByPath(): Generator<BalanceList> {
    const { size } = this.#addresses;
    const sliceCount = Math.min(256, Math.ceil(size / SLICE_ACCOUNTS));
    const sliceOf = new Uint8Array(size);
    const counts = new Uint32Array(sliceCount);
    for (let first = 0; first < size; first += SLICE_ACCOUNTS) {
      const paths = this.#pathsOf(first, Math.min(SLICE_ACCOUNTS, size - first));
      for (let at = 0, entry = first; at < paths.length; at += HASH_BYTES, entry++) {
        sliceOf[entry] = (paths[at]! * sliceCount) >> 8;
        counts[sliceOf[entry]!]!++;
      }
      // Lets the caller pause.
      yield new Uint8Array();
    }
    for (let slice = 0; slice < sliceCount; slice++) {
      const list = new Uint8Array(counts[slice]! * BALANCE_BYTES);
      for (let at = 0, entry = -1; at < list.length; at += BALANCE_BYTES) {
        entry = sliceOf.indexOf(slice, entry + 1);
        this.#addresses.copyKey(entry, list, at);
        copyBytes(this.#amounts, entry * AMOUNT_BYTES, (entry + 1) * AMOUNT_BYTES, list, at + ADDRESS_BYTES);
      }
      yield list;
    }
  }

  #pathsOf(first: number, count: number): HashList {
    const bytes = new Uint8Array(count * ADDRESS_BYTES);
    const starts = Uint32Array.from({ length: count }, (_, index) => index * ADDRESS_BYTES);
    for (let index = 0; index < count; index++) this.#addresses.copyKey(first + index, bytes, starts[index]);
    return hashSlices('sha256', { bytes, starts, ends: starts.map((start) => start + ADDRESS_BYTES) });
  }
}
