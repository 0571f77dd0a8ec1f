import { ADDRESS_BYTES } from '#chain/encoding/address.ts';
import { fitted } from '#wasm/key-table.ts';
import { copyWords, viewOf } from '#wasm/slices.ts';
import { ENTRY_BYTES, type Entries, EntryList, isPairAt } from './index-entries.ts';
import {
  COUNT_BYTES,
  HAS_PAIRS,
  HASH_KEY,
  HASH_PREFIX_BYTES,
  HEAD_BYTES,
  POSITION_AT,
  POSITION_BYTES,
} from './layout.ts';
import { compareRows, RowSorter } from './sort-rows.ts';

/**
 * A page stores sorted entries with each key once: the key width (1) and key count (2); each key, followed by the
 * number of positions up to and including its own (2); then the positions. The SQL functions read this layout too.
 * Two rows of this size fill a PostgreSQL page.
 */
const PAGE_BYTES = 4_000;
/** About a millisecond of encoding. */
const STEP_PAGES = 100;

/** A row of table `index_page` or `checkpoint_page`. */
export interface SortedPage {
  /** Its first entry or address. */
  readonly first: Uint8Array;
  readonly data: Uint8Array;
}

/** Sorts entries into pages, in buffers that it reuses. */
export class IndexPageBuilder {
  readonly entries = new EntryList();
  readonly #sorter = new RowSorter();
  readonly #positions = new Uint8Array(PAGE_BYTES);
  #pages: Uint8Array = new Uint8Array();

  /** Returns the pages of `entries`, and yields meanwhile. They are valid until the builder is used again. */
  *building(): Generator<void, SortedPage[]> {
    const entries = this.entries.bytes;
    const order = this.#sorter.order(entries, ENTRY_BYTES);
    // An entry shrinks by at least a byte, which makes room for the head of a full page.
    this.#pages = fitted(this.#pages, entries.buffer.byteLength + PAGE_BYTES);
    const pages: SortedPage[] = [];
    for (let row = 0, at = 0; row < order.length;) {
      if (pages.length % STEP_PAGES === 0) yield;
      const { count, data } = this.#encode(entries, order.subarray(row), this.#pages.subarray(at));
      pages.push({ first: entries.subarray(order[row], order[row]! + ENTRY_BYTES), data });
      row += count;
      at += data.length;
    }
    return pages;
  }

  /** Writes as many entries as fit in a page and have keys of one type. */
  #encode(entries: Entries, order: Uint32Array, page: Uint8Array): { count: number; data: Uint8Array } {
    const [source, target, positions] = [viewOf(entries), viewOf(page), viewOf(this.#positions)];
    const keyType = entries[order[0]!]!;
    const width = widthOf(keyType);
    const step = width + COUNT_BYTES;
    let keysEnd = HEAD_BYTES;
    let count = 0;
    let flags = 0;
    for (; count < order.length && keysEnd + step + (count + 1) * POSITION_BYTES <= PAGE_BYTES; count++) {
      const at = order[count]!;
      if (entries[at] !== keyType) break;
      if (count === 0 || compareRows(source, order[count - 1]!, source, at, POSITION_AT) !== 0) {
        // Whole words: what follows the key overwrites the excess.
        copyWords(source, at, target, keysEnd, (width + 3) & ~3);
        keysEnd += step;
      }
      target.setUint16(keysEnd - COUNT_BYTES, count + 1);
      copyWords(source, at + POSITION_AT, positions, count * POSITION_BYTES, POSITION_BYTES);
      if (isPairAt(source, at)) flags = HAS_PAIRS;
    }
    target.setUint8(0, width);
    target.setUint16(1, flags | ((keysEnd - HEAD_BYTES) / step));
    page.set(this.#positions.subarray(0, count * POSITION_BYTES), keysEnd);
    return { count, data: page.subarray(0, keysEnd + count * POSITION_BYTES) };
  }
}

function widthOf(keyType: number): number {
  return 1 + (keyType === HASH_KEY ? HASH_PREFIX_BYTES : ADDRESS_BYTES);
}

/** Adds the entries of a page to a list. @throws RangeError if the page is damaged */
export function decodeIndexPage(data: Uint8Array, entries: EntryList): void {
  const source = viewOf(data);
  const width = source.getUint8(0);
  const positionsAt = HEAD_BYTES + (source.getUint16(1) & ~HAS_PAIRS) * (width + COUNT_BYTES);
  for (let key = HEAD_BYTES, at = positionsAt; key < positionsAt; key += width + COUNT_BYTES) {
    entries.setKey(source.getUint8(key), source, key + 1);
    for (const end = positionsAt + source.getUint16(key + width) * POSITION_BYTES; at < end; at += POSITION_BYTES) {
      entries.add(source.getInt32(at), source.getInt32(at + 4));
    }
  }
}
