import { ADDRESS_BYTES } from '#chain/encoding/address.ts';
import { HASH_BYTES } from '#chain/encoding/sizes.ts';
import { BALANCE_BYTES, type BalanceList } from '#chain/state/balance-list.ts';
import { PARTIES_BYTES, type PartyRows, thirdPartiesOf } from '#chain/transactions/receipts.ts';
import { fitted } from '#wasm/key-table.ts';
import { copyWords, equalRanges, viewOf } from '#wasm/slices.ts';
import {
  ADDRESS_KEY,
  BALANCE_KIND,
  HASH_KEY,
  HEIGHT_SHIFT,
  KIND_SHIFT,
  PAIR_BALANCES,
  PAIR_HEIGHT_SHIFT,
  PAIR_HEIGHTS,
  PAIR_KIND,
  PAIR_TRANSACTION_SHIFT,
  PAIR_TRANSACTIONS,
  POSITION_AT,
  POSITION_BYTES,
  TRANSACTION_KIND,
} from './layout.ts';
import { compareRows } from './sort-rows.ts';
import type { StoredReceipts } from './transaction-pages.ts';

/**
 * Concatenated index entries. An entry is a key, padded with zeros to 24 bytes, and a position (8). The SQL functions
 * read both (`io/schema/lookups.ts`).
 *
 * A key is the byte 0 and the first 6 bytes of a transaction hash, or the byte 1 and an address. A position is a
 * big-endian integer whose first two bits give its kind. A slot is the index of a transaction or balance in its block.
 *
 * - 0, a transaction, or 1, a balance: the height (38 bits) and the slot (24).
 * - 3, a pair, which stands for one of each: the height (33), the transaction's slot (14) and the balance's (15).
 *
 * Segments from before migration 29 have no pairs and were not converted, so lookups and merges must read both forms.
 *
 * Each false match for a given hash takes 2^48 signatures. Addresses are whole, because each match of a short hash
 * would have to be compared with its block: counting 10,000 transactions of an account would read 10,000 blocks. Each
 * kind is a list of its own, so finding the last transaction of a validator does not read a year of its rewards.
 */
export type Entries = Uint8Array;
export const ENTRY_BYTES = POSITION_AT + POSITION_BYTES;

// A position is handled as two words, because a bigint is slow. The high word has the kind and most of the height.
const WORD_BITS = 32;
const TRANSACTION = TRANSACTION_KIND << (KIND_SHIFT - WORD_BITS);
const BALANCE = BALANCE_KIND << (KIND_SHIFT - WORD_BITS);
const PAIR = PAIR_KIND << (KIND_SHIFT - WORD_BITS);
/** The number of heights that the low word tells apart. */
const LOW_HEIGHTS = 1 << (WORD_BITS - HEIGHT_SHIFT);
const LOW_PAIR_HEIGHTS = 1 << (WORD_BITS - PAIR_HEIGHT_SHIFT);

/** What the index covers of a block. */
export interface IndexedBlock {
  readonly height: bigint;
  readonly receipts: StoredReceipts;
  readonly balances: BalanceList;
  readonly partyRows?: PartyRows | undefined;
}

/** Which entries to keep. The bounds that are entries are open where they are null. */
interface EntryFilter {
  readonly firstHeight: number;
  readonly lastHeight: number;
  readonly from: Uint8Array | null;
  readonly below: Uint8Array | null;
}

/** Collects entries in a buffer that it reuses. Set a key, and then add its positions. */
export class EntryList {
  #bytes: Uint8Array = new Uint8Array(ENTRY_BYTES);
  #view = viewOf(this.#bytes);
  #length = 0;
  /** The offset of the current key: that of the next entry, or of an earlier one. */
  #keyAt = 0;

  /** Valid until the next change. */
  get bytes(): Entries {
    return this.#bytes.subarray(0, this.#length);
  }

  /** In bytes. */
  get length(): number {
    return this.#length;
  }

  clear(): void {
    this.#length = 0;
  }

  /** @param at the offset of the hash or the address in `source` */
  setKey(type: number, source: DataView, at: number): void {
    const view = this.#view;
    const to = this.#length;
    this.#keyAt = to;
    view.setFloat64(to + 16, 0);
    view.setUint8(to, type);
    if (type === HASH_KEY) {
      view.setInt32(to + 1, source.getInt32(at, true), true);
      view.setInt32(to + 5, source.getUint16(at + 4, true), true);
      view.setFloat64(to + 8, 0);
    } else {
      copyWords(source, at, view, to + 1, ADDRESS_BYTES);
    }
  }

  /** Adds a position by its two words. */
  add(high: number, low: number): void {
    const view = this.#view;
    const at = this.#length;
    if (this.#keyAt !== at) copyWords(view, this.#keyAt, view, at, POSITION_AT);
    view.setInt32(at + POSITION_AT, high);
    view.setInt32(at + POSITION_AT + 4, low);
    this.#length += ENTRY_BYTES;
    if (this.#length < this.#bytes.length) return;
    this.#bytes = fitted(this.#bytes, 2 * this.#length);
    this.#view = viewOf(this.#bytes);
  }

  addTransaction(height: number, slot: number): void {
    this.add(TRANSACTION | (height / LOW_HEIGHTS), (height << HEIGHT_SHIFT) | slot);
  }

  addBalance(height: number, slot: number): void {
    this.add(BALANCE | (height / LOW_HEIGHTS), (height << HEIGHT_SHIFT) | slot);
  }

  /** Adds one entry for both slots, or two if they do not fit. */
  addPair(height: number, transaction: number, balance: number): void {
    if (height < PAIR_HEIGHTS && transaction < PAIR_TRANSACTIONS && balance < PAIR_BALANCES) {
      this.add(
        PAIR | (height / LOW_PAIR_HEIGHTS),
        (height << PAIR_HEIGHT_SHIFT) | (transaction << PAIR_TRANSACTION_SHIFT) | balance,
      );
    } else {
      this.addTransaction(height, transaction);
      this.addBalance(height, balance);
    }
  }

  /** Adds all entries of a block, without pairs. */
  addBlock(block: IndexedBlock): void {
    const height = Number(block.height);
    const [hashes, balances] = [viewOf(block.receipts.hashes), viewOf(block.balances)];
    for (let slot = 0; slot < hashes.byteLength / HASH_BYTES; slot++) {
      this.setKey(HASH_KEY, hashes, slot * HASH_BYTES);
      this.addTransaction(height, slot);
    }
    forEachParty(block.receipts, (slot, bytes, at) => {
      this.setKey(ADDRESS_KEY, viewOf(bytes), at);
      this.addTransaction(height, slot);
    });
    for (let slot = 0; slot < balances.byteLength / BALANCE_BYTES; slot++) {
      this.setKey(ADDRESS_KEY, balances, slot * BALANCE_BYTES);
      this.addBalance(height, slot);
    }
  }

  /** Replaces each pair with the two entries that it stands for. This changes the order. */
  splitPairs(): void {
    for (let at = 0; at < this.#length; at += ENTRY_BYTES) {
      if (!isPairAt(this.#view, at)) continue;
      const height = heightAt(this.#view, at);
      const slots = this.#view.getInt32(at + POSITION_AT + 4);
      this.#keyAt = at;
      this.addBalance(height, slots & (PAIR_BALANCES - 1));
      this.addTransaction(height, (slots >> PAIR_TRANSACTION_SHIFT) & (PAIR_TRANSACTIONS - 1));
      this.#length -= ENTRY_BYTES;
      copyWords(this.#view, this.#length, this.#view, at, ENTRY_BYTES);
    }
  }

  /** Removes entries from a byte offset on. */
  filter({ firstHeight, lastHeight, from, below }: EntryFilter, start = 0): void {
    const view = this.#view;
    const [lower, upper] = [from && viewOf(from), below && viewOf(below)];
    let kept = start;
    for (let at = start; at < this.#length; at += ENTRY_BYTES) {
      const height = heightAt(view, at);
      if (height < firstHeight || height > lastHeight) continue;
      if (lower !== null && compareRows(view, at, lower, 0, ENTRY_BYTES) < 0) continue;
      if (upper !== null && compareRows(view, at, upper, 0, ENTRY_BYTES) >= 0) continue;
      if (kept < at) copyWords(view, at, view, kept, ENTRY_BYTES);
      kept += ENTRY_BYTES;
    }
    this.#length = kept;
  }
}

/** Visits the distinct addresses of each transaction, in block order: signer, recipient, and other payees. */
export function forEachParty(
  { parties, details }: StoredReceipts,
  visit: (slot: number, bytes: Uint8Array, at: number) => void,
): void {
  for (let slot = 0, next = 0; slot < parties.length / PARTIES_BYTES; slot++) {
    const detail = details[next]?.index === slot ? details[next++] : undefined;
    const signer = slot * PARTIES_BYTES;
    const recipient = signer + ADDRESS_BYTES;
    const hasSigner = detail?.signer.length !== 0;
    if (hasSigner) visit(slot, parties, signer);
    if (detail !== undefined) for (const payee of thirdPartiesOf(detail)) visit(slot, payee, 0);
    if (detail?.recipient.length === 0) continue;
    if (!(hasSigner && equalRanges(parties, signer, parties, recipient, ADDRESS_BYTES)))
      visit(slot, parties, recipient);
  }
}

export function isPairAt(view: DataView, at: number): boolean {
  return (view.getInt32(at + POSITION_AT) & PAIR) === PAIR;
}

/** The height of the entry at a byte offset. */
export function heightAt(view: DataView, at: number): number {
  const high = view.getInt32(at + POSITION_AT) & ~PAIR;
  const low = view.getInt32(at + POSITION_AT + 4);
  return isPairAt(view, at)
    ? high * LOW_PAIR_HEIGHTS + (low >>> PAIR_HEIGHT_SHIFT)
    : high * LOW_HEIGHTS + (low >>> HEIGHT_SHIFT);
}
