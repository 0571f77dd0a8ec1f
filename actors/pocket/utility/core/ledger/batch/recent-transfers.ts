import { signatureTag } from '#chain/transactions/plain-transfer.ts';
import { equalSlices } from '#wasm/bytes.ts';
import type { Slices } from '#wasm/slices.ts';
import type { BatchRows, TransferColumns } from './transfer-columns.ts';

/** Few transfers wait longer for their block. */
export const KEPT_BLOCKS = 4;
/** More than three of the largest blocks of transfers. Their columns take half as much again. */
export const MAX_KEPT_BYTES = 8 * 1024 * 1024;
/** The least that a row counts for, so that short transactions cannot keep more columns in memory. */
const MIN_ROW_BYTES = 200;
/** The objects of a smaller batch would take more memory than its rows. */
const MIN_NEW_TRANSFERS = 8;
/** The number of signature tags. Batch numbers wrap around at it too, which is far more than are kept. */
const TAGS = 2 ** 16;

interface Kept extends BatchRows {
  readonly weight: number;
  readonly untilBlock: number;
}

/**
 * The columns of the plain transfers that arrived last, so that they are not parsed and hashed again in a block. A block
 * mostly consists of runs of the batches that arrived. The tag of a signature suggests where a run starts, and a row is
 * reused only if all its bytes are equal. Chosen tags can therefore cause only misses, at one comparison each.
 *
 * Batches are kept before they are verified, so a kept row says nothing about its signature.
 */
export class RecentTransfers {
  /** By batch number, oldest first. */
  readonly #batches = new Map<number, Kept>();
  /** For each tag, the batch number and the row of the last transfer that had it. */
  readonly #places = new Uint16Array(2 * TAGS);
  #number = 0;
  #weight = 0;
  #blocks = 0;

  /**
   * Keeps a hashed batch, whose bytes must not change afterwards. The oldest batches make room.
   * @param newTransfers the number of its plain transfers that were not recalled
   */
  keep(transactions: Slices, columns: TransferColumns, newTransfers: number): void {
    const { bytes, starts } = transactions;
    const weight = Math.max(bytes.length, starts.length * MIN_ROW_BYTES);
    if (newTransfers < MIN_NEW_TRANSFERS || weight > MAX_KEPT_BYTES) return;
    this.#number = (this.#number + 1) % TAGS;
    this.#batches.set(this.#number, { transactions, columns, weight, untilBlock: this.#blocks + KEPT_BLOCKS });
    this.#weight += weight;
    this.#evict();
    for (let row = 0; row < starts.length; row++) {
      const place = 2 * signatureTag(bytes, starts[row]!);
      this.#places[place] = this.#number;
      this.#places[place + 1] = row;
    }
  }

  /** Fills the rows of the transfers that are kept. Returns the indexes of all other transactions. */
  recall(transactions: Slices, columns: TransferColumns): number[] {
    const missing: number[] = [];
    for (let index = 0; index < transactions.starts.length;) {
      const copied = this.#copyRun(transactions, index, columns);
      if (copied === 0) missing.push(index++);
      index += copied;
    }
    return missing;
  }

  onBlock(): void {
    this.#blocks++;
    this.#evict();
  }

  /** Returns the number of rows that were copied, from `index` on. */
  #copyRun(transactions: Slices, index: number, columns: TransferColumns): number {
    const place = 2 * signatureTag(transactions.bytes, transactions.starts[index]!);
    const kept = this.#batches.get(this.#places[place]!);
    if (kept === undefined) return 0;
    const first = this.#places[place + 1]!;
    const { signatureFields } = kept.columns;
    const most = Math.min(signatureFields.length - first, transactions.starts.length - index);
    let count = 0;
    for (; count < most && signatureFields[first + count] !== 0; count++) {
      if (!equalSlices(kept.transactions, first + count, transactions, index + count)) break;
    }
    if (count > 0) columns.copyRows(kept.columns, first, first + count, index);
    return count;
  }

  #evict(): void {
    for (const [number, { weight, untilBlock }] of this.#batches) {
      if (this.#weight <= MAX_KEPT_BYTES && untilBlock > this.#blocks) return;
      this.#batches.delete(number);
      this.#weight -= weight;
    }
  }
}
