import { ADDRESS_BYTES } from '#chain/encoding/address.ts';
import { MAX_VALUE_BYTES } from '#chain/encoding/sizes.ts';
import { ABSENT } from '#wasm/key-table.ts';
import { viewOf } from '#wasm/slices.ts';
import type { LeafTable } from './leaf-table.ts';

/** Concatenated rows of an address (20), the big-endian length of its value (4) and the value. */
export type LeafRows = Uint8Array;
export const ROW_HEAD_BYTES = ADDRESS_BYTES + 4;
/** A few milliseconds of work. */
const PAGE_BYTES = 2 * MAX_VALUE_BYTES;

/** The length of the value in the row at `at`. */
export function valueBytesAt(rows: DataView, at: number): number {
  return rows.getUint32(at + ADDRESS_BYTES);
}

export function packLeafRows(leaves: readonly { key: Uint8Array; value: Uint8Array }[]): LeafRows {
  const rows = Buffer.alloc(leaves.reduce((sum, { value }) => sum + ROW_HEAD_BYTES + value.length, 0));
  let at = 0;
  for (const { key, value } of leaves) {
    rows.set(key, at);
    rows.writeUInt32BE(value.length, at + ADDRESS_BYTES);
    rows.set(value, at + ROW_HEAD_BYTES);
    at += ROW_HEAD_BYTES + value.length;
  }
  return rows;
}

/** Returns `rows` itself if each has a value. */
export function withoutEmptyRows(rows: LeafRows): LeafRows {
  const view = viewOf(rows);
  const runs: LeafRows[] = [];
  let start = 0;
  for (let at = 0, length = 0; at < rows.length; at += ROW_HEAD_BYTES + length) {
    length = valueBytesAt(view, at);
    if (length > 0) continue;
    runs.push(rows.subarray(start, at));
    start = at + ROW_HEAD_BYTES;
  }
  return start === 0 ? rows : Buffer.concat([...runs, rows.subarray(start)]);
}

/**
 * Lists a table as it was when `changed` was cleared, in pages that are valid until the next. An entry that has changed
 * since then gets an empty value, which equals no other. So blocks can go on, and the table needs no copy.
 */
export function* listLeafRows(table: LeafTable): Generator<LeafRows> {
  const page = new Uint8Array(PAGE_BYTES);
  const view = viewOf(page);
  const count = table.addresses.size;
  for (let entry = 0; entry < count;) {
    let at = 0;
    for (; entry < count && at + ROW_HEAD_BYTES + table.valueBytes(entry) <= PAGE_BYTES; entry++) {
      at = writeRow(table, entry, page, view, at);
    }
    if (at > 0) yield page.subarray(0, at);
  }
}

function writeRow(table: LeafTable, entry: number, page: LeafRows, view: DataView, at: number): number {
  const isChanged = table.changed.has(entry);
  const length = isChanged ? 0 : table.valueBytes(entry);
  if (length === 0 && !isChanged) return at;
  table.addresses.copyKey(entry, page, at);
  view.setUint32(at + ADDRESS_BYTES, length);
  if (length > 0) table.copyValue(entry, view, at + ROW_HEAD_BYTES);
  return at + ROW_HEAD_BYTES + length;
}

/**
 * Removes from `table.changed` each entry that has the same value in these rows.
 * @returns the addresses that the table lacks
 */
export function matchLeafRows(table: LeafTable, rows: LeafRows): Uint8Array[] {
  const { addresses, changed } = table;
  const view = viewOf(rows);
  const removed: Uint8Array[] = [];
  for (let at = 0, next = 0, length = 0; at < rows.length; at += ROW_HEAD_BYTES + length) {
    length = valueBytesAt(view, at);
    // Most rows are in the order of the table, which saves their lookup.
    const entry = next < addresses.size && addresses.isKeyOf(next, rows, at) ? next : addresses.find(rows, at);
    if (entry === ABSENT) {
      removed.push(new Uint8Array(rows.subarray(at, at + ADDRESS_BYTES)));
      continue;
    }
    next = entry + 1;
    const hasLength = length > 0 && length === table.valueBytes(entry);
    if (hasLength && table.hasValue(entry, view, at + ROW_HEAD_BYTES)) changed.delete(entry);
  }
  return removed;
}
