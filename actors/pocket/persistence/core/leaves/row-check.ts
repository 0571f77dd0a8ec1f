import { ADDRESS_BYTES } from '#chain/encoding/address.ts';
import { AMOUNT_BYTES, BALANCE_BYTES } from '#chain/state/balance-list.ts';
import type { Steps } from '#runtime/util/steps.ts';
import { ABSENT } from '#wasm/key-table.ts';
import { viewOf } from '#wasm/slices.ts';
import type { BalanceTable } from '../balance-table.ts';
import { DATED_BYTES, type DatedBalances } from '../history/balance-pages.ts';
import { EntrySet } from './entry-set.ts';
import { type LeafRows, ROW_HEAD_BYTES, valueBytesAt } from './leaf-rows.ts';
import type { LeafTable } from './leaf-table.ts';

/** About a millisecond of work. */
const STEP_ENTRIES = 2 ** 18;

/**
 * Compares a table that came from its cache with the stored rows, while blocks change it. It takes one byte for each
 * entry. The last row of an address counts.
 *
 * Entries in `changed` are skipped, because their values were read from the database or written to it. So that set must
 * not be cleared meanwhile, and the rows may be those of any height since the start.
 */
export class RowCheck<Table extends LeafTable> {
  readonly #table: Table;
  readonly #matched = new EntrySet();
  #hasUnknownRow = false;

  constructor(table: Table) {
    this.#table = table;
  }

  addLeaves(rows: LeafRows): void {
    const view = viewOf(rows);
    for (let at = 0, length = 0; at < rows.length; at += ROW_HEAD_BYTES + length) {
      length = valueBytesAt(view, at);
      this.#compare(this.#table.addresses.find(rows, at), view, at + ROW_HEAD_BYTES, length);
    }
  }

  /** Also gives each account the height of its last change, which the cache lacks. */
  addBalances(this: RowCheck<BalanceTable>, rows: DatedBalances): void {
    const view = viewOf(rows);
    const entries = this.#table.addresses.findRows(rows, DATED_BYTES);
    for (let row = 0, at = 0; row < entries.length; row++, at += DATED_BYTES) {
      const entry = entries[row]!;
      if (this.#compare(entry, view, at + ADDRESS_BYTES, AMOUNT_BYTES)) {
        this.#table.setDate(entry, view, at + BALANCE_BYTES);
      }
    }
  }

  /** Call it after the last row. @returns true if the rows and the table are equal */
  *finish(): Steps<boolean> {
    const { addresses, changed } = this.#table;
    for (let entry = 0; entry < addresses.size; entry++) {
      if (!this.#matched.has(entry) && !changed.has(entry)) return false;
      if ((entry + 1) % STEP_ENTRIES === 0) yield;
    }
    return !this.#hasUnknownRow;
  }

  /** @returns true if the entry still has its cached value, and the row equals it */
  #compare(entry: number, rows: DataView, at: number, length: number): boolean {
    const table = this.#table;
    this.#hasUnknownRow ||= entry === ABSENT;
    if (entry === ABSENT || table.changed.has(entry)) return false;
    const isEqual = length === table.valueBytes(entry) && table.hasValue(entry, rows, at);
    if (isEqual) this.#matched.add(entry);
    else this.#matched.delete(entry);
    return isEqual;
  }
}
