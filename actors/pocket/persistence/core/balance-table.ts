import { ABSENT, fitted, KeyTable } from '../../../../wasm/key-table.ts';
import { copyBytes } from '../../../../wasm/slices.ts';
import { ADDRESS_BYTES } from '../../chain/encoding/address.ts';
import { AMOUNT_BYTES, type AmountList, BALANCE_BYTES, type BalanceList } from '../../chain/state/balance-list.ts';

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

  /** A copy of all balances. */
  toList(): BalanceList {
    const { size } = this.#addresses;
    const list = new Uint8Array(size * BALANCE_BYTES);
    for (let entry = 0, at = 0; entry < size; entry++, at += BALANCE_BYTES) {
      this.#addresses.copyKey(entry, list, at);
      copyBytes(this.#amounts, entry * AMOUNT_BYTES, (entry + 1) * AMOUNT_BYTES, list, at + ADDRESS_BYTES);
    }
    return list;
  }
}
