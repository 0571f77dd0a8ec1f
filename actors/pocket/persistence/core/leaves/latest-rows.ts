import { ADDRESS_BYTES } from '#chain/encoding/address.ts';
import { fitted, KeyTable } from '#wasm/key-table.ts';
import { viewOf } from '#wasm/slices.ts';
import { EntrySet } from './entry-set.ts';
import { type LeafRows, ROW_HEAD_BYTES, valueBytesAt } from './leaf-rows.ts';

const PAGE_BYTES = 2 ** 18;

/** Takes the versions of rows in any order, and keeps the latest of each address, unless its value is empty. */
export class LatestRows {
  readonly #addresses = new KeyTable(ADDRESS_BYTES);
  /** By entry: the height and the number of its latest row. */
  #heights: Float64Array = new Float64Array();
  #numbers: Uint32Array = new Uint32Array();
  /** The numbers of the rows that are replaced or empty. */
  readonly #dropped = new EntrySet();
  readonly #full: LeafRows[] = [];
  #page = new Uint8Array();
  #used = 0;
  #count = 0;

  /** Copies one row. */
  add(row: LeafRows, height: number): void {
    if (this.#used + row.length > this.#page.length) this.#turnPage(Math.max(PAGE_BYTES, row.length));
    this.#page.set(row, this.#used);
    const known = this.#addresses.size;
    const entry = this.#addresses.add(this.#page, this.#used);
    if (entry < known) {
      if (this.#heights[entry]! > height) return;
      this.#dropped.add(this.#numbers[entry]!);
    } else if (entry === this.#heights.length) {
      this.#heights = fitted(this.#heights, this.#addresses.capacity);
      this.#numbers = fitted(this.#numbers, this.#addresses.capacity);
    }
    if (row.length === ROW_HEAD_BYTES) this.#dropped.add(this.#count);
    this.#heights[entry] = height;
    this.#numbers[entry] = this.#count++;
    this.#used += row.length;
  }

  /** The rows that remain, in pages. Nothing may be added afterwards. */
  *take(): Generator<LeafRows> {
    this.#turnPage(0);
    let number = 0;
    for (let page = this.#full.shift(); page !== undefined; page = this.#full.shift()) {
      const view = viewOf(page);
      let kept = 0;
      for (let at = 0, end = 0; at < page.length; at = end) {
        end = at + ROW_HEAD_BYTES + valueBytesAt(view, at);
        if (this.#dropped.has(number++)) continue;
        if (kept < at) page.copyWithin(kept, at, end);
        kept += end - at;
      }
      yield kept === page.length ? page : page.slice(0, kept);
    }
  }

  #turnPage(bytes: number): void {
    if (this.#used > 0) this.#full.push(this.#page.subarray(0, this.#used));
    this.#page = new Uint8Array(bytes);
    this.#used = 0;
  }
}
