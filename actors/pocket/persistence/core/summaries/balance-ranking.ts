import { ADDRESS_BYTES } from '#chain/encoding/address.ts';
import { BALANCE_BYTES, type BalanceList } from '#chain/state/balance-list.ts';
import { viewOf } from '#wasm/slices.ts';
import type { BalanceTable } from '../balance-table.ts';

/** Five times the accounts that the API lists. */
const CAPACITY = 500;
/** The first passes of a scan take samples. They raise the floor early, even if the entries are in ascending order. */
const SCAN_STRIDES = [1_024, 32, 1];

/**
 * Follows the largest balances of a table. Most changes cost one comparison.
 * Invariant: every account that ranks before `#floor` is a candidate. All accounts are read only at first, and when
 * so many candidates have fallen behind the floor that a list would be short.
 */
export class BalanceRanking {
  readonly #table: BalanceTable;
  readonly #capacity: number;
  /** Entries of the table. */
  #candidates = new Set<number>();
  /** A row of a `BalanceList`. While it is all zeros, every balance above 0 ranks before it. */
  readonly #floor = new Uint8Array(BALANCE_BYTES);
  readonly #floorView = viewOf(this.#floor);

  /** @param capacity it holds up to twice as many candidates */
  constructor(table: BalanceTable, capacity = CAPACITY) {
    this.#table = table;
    this.#capacity = capacity;
    this.#scan();
  }

  /** Call it after the table has applied these balances. */
  onApplied(balances: BalanceList): void {
    const view = viewOf(balances);
    for (let at = 0; at < balances.length; at += BALANCE_BYTES) {
      if (compare(view, at, this.#floorView, 0) < 0) this.#add(this.#table.addresses.find(balances, at));
    }
  }

  /** Largest first, and equal balances by address. @param count at most the capacity */
  top(count: number): BalanceList {
    this.#trim();
    if (this.#candidates.size < count && this.#floor.some((byte) => byte > 0)) this.#scan();
    return this.#rowsOf([...this.#candidates].slice(0, count));
  }

  #add(entry: number): void {
    if (this.#candidates.add(entry).size > 2 * this.#capacity) this.#trim();
  }

  /** Sorts the candidates, and keeps the first ones. */
  #trim(): void {
    const entries = [...this.#candidates];
    const rows = this.#rowsOf(entries);
    const view = viewOf(rows);
    const offsets = entries
      .map((_, row) => row * BALANCE_BYTES)
      .filter((at) => compare(view, at, this.#floorView, 0) < 0)
      .sort((a, b) => compare(view, a, view, b));
    const [dropped] = offsets.splice(this.#capacity);
    if (dropped !== undefined) this.#floor.set(rows.subarray(dropped, dropped + BALANCE_BYTES));
    this.#candidates = new Set(offsets.map((at) => entries[at / BALANCE_BYTES]!));
  }

  #scan(): void {
    const table = this.#table;
    const row = new Uint8Array(BALANCE_BYTES);
    const view = viewOf(row);
    this.#floor.fill(0);
    for (const stride of SCAN_STRIDES) {
      for (let entry = 0; entry < table.size; entry += stride) {
        table.copyValue(entry, view, ADDRESS_BYTES);
        if (compareAmounts(view, 0, this.#floorView, 0) > 0) continue;
        table.addresses.copyKey(entry, row);
        if (compare(view, 0, this.#floorView, 0) < 0) this.#add(entry);
      }
    }
    this.#trim();
  }

  #rowsOf(entries: readonly number[]): BalanceList {
    const rows = new Uint8Array(entries.length * BALANCE_BYTES);
    const view = viewOf(rows);
    entries.forEach((entry, row) => {
      this.#table.addresses.copyKey(entry, rows, row * BALANCE_BYTES);
      this.#table.copyValue(entry, view, row * BALANCE_BYTES + ADDRESS_BYTES);
    });
    return rows;
  }
}

/** Negative if the row in `a` ranks before that in `b`. */
function compare(a: DataView, aAt: number, b: DataView, bAt: number): number {
  let order = compareAmounts(a, aAt, b, bAt);
  for (let at = 0; order === 0 && at < ADDRESS_BYTES; at += 4) order = a.getUint32(aAt + at) - b.getUint32(bAt + at);
  return order;
}

function compareAmounts(a: DataView, aAt: number, b: DataView, bAt: number): number {
  let order = 0;
  for (let at = ADDRESS_BYTES; order === 0 && at < BALANCE_BYTES; at += 4)
    order = b.getUint32(bAt + at) - a.getUint32(aAt + at);
  return order;
}
