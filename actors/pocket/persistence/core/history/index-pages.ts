import { copyBytes, viewOf } from '../../../../../wasm/slices.ts';
import { ADDRESS_BYTES } from '../../../chain/encoding/address.ts';
import { HASH_BYTES } from '../../../chain/encoding/sizes.ts';
import { BALANCE_BYTES, type BalanceList } from '../../../chain/state/balance-list.ts';
import { PARTIES_BYTES, thirdPartyOf } from '../../../chain/transactions/receipts.ts';
import { compareRows, copyWords } from './sort-rows.ts';
import type { StoredReceipts } from './transaction-pages.ts';

/**
 * Concatenated index entries. An entry is a key, padded with zeros to 24 bytes, and a position (8).
 *
 * - A key is the byte 0 and the first 6 bytes of a transaction hash, or the byte 1 and an address.
 * - A position is a big-endian integer: a zero bit, a bit that is set for a balance, the height (38 bits), and the
 *   slot (24 bits), which is the index of the transaction or balance in its block.
 *
 * A page stores sorted entries with each key once: the key width (1) and key count (2); each key, followed by the
 * number of positions up to and including its own (2); then the positions. The SQL functions read these layouts too
 * (migration 15).
 */
export type Entries = Uint8Array;
export const ENTRY_BYTES = 32;

const POSITION_AT = 24;
const POSITION_BYTES = 8;
const HASH_KEY = 0;
const ADDRESS_KEY = 1;
const HASH_PREFIX_BYTES = 6;
/** The balance bit in the high half of a position. */
const IS_BALANCE = 2 ** 30;

const HEAD_BYTES = 3;
const COUNT_BYTES = 2;
/** Two rows of this size fill a PostgreSQL page. */
const PAGE_BYTES = 4_000;

/** A row of table `index_page` or `checkpoint_page`. */
export interface SortedPage {
  /** Its first entry or address. */
  readonly first: Uint8Array;
  readonly data: Uint8Array;
}

/** What the index covers of a block. */
export interface IndexedBlock {
  readonly height: bigint;
  readonly receipts: StoredReceipts;
  readonly balances: BalanceList;
}

/** The entries of some blocks, unsorted. */
export function entriesOf(blocks: readonly IndexedBlock[]): Entries {
  let most = 0;
  for (const { receipts, balances } of blocks) {
    most += (3 * receipts.hashes.length) / HASH_BYTES + receipts.details.length + balances.length / BALANCE_BYTES;
  }
  const entries = new Uint8Array(most * ENTRY_BYTES);
  let at = 0;
  for (const block of blocks) at = writeEntries(block, entries, at);
  return entries.subarray(0, at);
}

function writeEntries({ height, receipts, balances }: IndexedBlock, entries: Entries, start: number): number {
  const { hashes, parties } = receipts;
  const [view, partyView, balanceView] = [viewOf(entries), viewOf(parties), viewOf(balances)];
  const details = new Map(receipts.details.map((detail) => [detail.index, detail]));
  const high = Number(height >> 8n);
  const low = Number(height & 0xffn) << 24;
  let at = start;
  for (let slot = 0; slot < hashes.length / HASH_BYTES; slot++) {
    copyBytes(hashes, slot * HASH_BYTES, slot * HASH_BYTES + HASH_PREFIX_BYTES, entries, at + 1);
    at = finishEntry(view, at, HASH_KEY, high, low | slot);
    const detail = details.get(slot);
    const signer = slot * PARTIES_BYTES;
    const recipient = signer + ADDRESS_BYTES;
    const hasSigner = detail?.signer.length !== 0;
    if (hasSigner) {
      copyWords(partyView, signer, view, at + 1, ADDRESS_BYTES);
      at = finishEntry(view, at, ADDRESS_KEY, high, low | slot);
    }
    const payee = detail === undefined ? null : thirdPartyOf(detail);
    if (payee !== null) {
      entries.set(payee, at + 1);
      at = finishEntry(view, at, ADDRESS_KEY, high, low | slot);
    }
    if (detail?.recipient.length === 0) continue;
    if (hasSigner && compareRows(partyView, signer, partyView, recipient, ADDRESS_BYTES) === 0) continue;
    copyWords(partyView, recipient, view, at + 1, ADDRESS_BYTES);
    at = finishEntry(view, at, ADDRESS_KEY, high, low | slot);
  }
  for (let slot = 0; slot < balances.length / BALANCE_BYTES; slot++) {
    copyWords(balanceView, slot * BALANCE_BYTES, view, at + 1, ADDRESS_BYTES);
    at = finishEntry(view, at, ADDRESS_KEY, high | IS_BALANCE, low | slot);
  }
  return at;
}

function finishEntry(view: DataView, at: number, keyType: number, high: number, low: number): number {
  view.setUint8(at, keyType);
  view.setInt32(at + POSITION_AT, high);
  view.setInt32(at + POSITION_AT + 4, low);
  return at + ENTRY_BYTES;
}

/** The height of the entry at a byte offset. */
export function heightAt(view: DataView, at: number): number {
  return (view.getInt32(at + POSITION_AT) & (IS_BALANCE - 1)) * 256 + view.getUint8(at + POSITION_AT + 4);
}

/** @param entries sorted */
export function encodeIndexPages(entries: Entries): SortedPage[] {
  const view = viewOf(entries);
  const pages: SortedPage[] = [];
  for (let start = 0, end = 0; start < entries.length; start = end) {
    const keyType = entries[start];
    const width = 1 + (keyType === HASH_KEY ? HASH_PREFIX_BYTES : ADDRESS_BYTES);
    let keys = 0;
    let size = HEAD_BYTES;
    for (; entries[end] === keyType && size + width + COUNT_BYTES + POSITION_BYTES <= PAGE_BYTES; end += ENTRY_BYTES) {
      size += POSITION_BYTES;
      if (end > start && hasPreviousKey(view, end)) continue;
      size += width + COUNT_BYTES;
      keys++;
    }
    const page = entries.subarray(start, end);
    pages.push({ first: page.subarray(0, ENTRY_BYTES), data: encodePage(page, width, keys, size) });
  }
  return pages;
}

function hasPreviousKey(view: DataView, at: number): boolean {
  return compareRows(view, at - ENTRY_BYTES, view, at, POSITION_AT) === 0;
}

function encodePage(entries: Entries, width: number, keys: number, size: number): Uint8Array {
  const data = Buffer.allocUnsafe(size);
  const [source, target] = [viewOf(entries), viewOf(data)];
  target.setUint8(0, width);
  target.setUint16(1, keys);
  const positionsAt = HEAD_BYTES + keys * (width + COUNT_BYTES);
  for (let at = 0, count = 0, keysEnd = HEAD_BYTES; at < entries.length; at += ENTRY_BYTES) {
    if (at === 0 || !hasPreviousKey(source, at)) {
      keysEnd = copyBytes(entries, at, at + width, data, keysEnd) + COUNT_BYTES;
    }
    copyWords(source, at + POSITION_AT, target, positionsAt + count * POSITION_BYTES, POSITION_BYTES);
    target.setUint16(keysEnd - COUNT_BYTES, ++count);
  }
  return data;
}

/** @throws RangeError if the page is damaged */
export function decodeIndexPage(data: Uint8Array): Entries {
  const source = viewOf(data);
  const width = source.getUint8(0);
  const positionsAt = HEAD_BYTES + source.getUint16(1) * (width + COUNT_BYTES);
  const entries = new Uint8Array(((data.length - positionsAt) / POSITION_BYTES) * ENTRY_BYTES);
  const target = viewOf(entries);
  for (let key = HEAD_BYTES, count = 0; key < positionsAt; key += width + COUNT_BYTES) {
    for (const end = source.getUint16(key + width); count < end; count++) {
      const at = count * ENTRY_BYTES;
      copyBytes(data, key, key + width, entries, at);
      copyWords(source, positionsAt + count * POSITION_BYTES, target, at + POSITION_AT, POSITION_BYTES);
    }
  }
  return entries;
}

/** Which entries to keep. The bounds that are entries are open where they are null. */
export interface EntryFilter {
  readonly firstHeight: number;
  readonly lastHeight: number;
  readonly from: Uint8Array | null;
  readonly below: Uint8Array | null;
}

/** Removes entries in place. */
export function filterEntries(entries: Entries, { firstHeight, lastHeight, from, below }: EntryFilter): Entries {
  const view = viewOf(entries);
  const [lower, upper] = [from && viewOf(from), below && viewOf(below)];
  let kept = 0;
  for (let at = 0; at < entries.length; at += ENTRY_BYTES) {
    const height = heightAt(view, at);
    if (height < firstHeight || height > lastHeight) continue;
    if (lower !== null && compareRows(view, at, lower, 0, ENTRY_BYTES) < 0) continue;
    if (upper !== null && compareRows(view, at, upper, 0, ENTRY_BYTES) >= 0) break;
    if (kept < at) copyWords(view, at, view, kept, ENTRY_BYTES);
    kept += ENTRY_BYTES;
  }
  return entries.subarray(0, kept);
}
