import { equalBytes } from '#chain/encoding/hex.ts';
import type { BalanceList } from '#chain/state/balance-list.ts';
import { packReceipts, type ReceiptRow } from '#chain/transactions/receipts.ts';
import { viewOf } from '#wasm/slices.ts';
import { decodeBalancePages } from '../../core/history/balance-pages.ts';
import { ENTRY_BYTES, type Entries, EntryList, heightAt } from '../../core/history/index-entries.ts';
import { decodeIndexPage, type SortedPage } from '../../core/history/index-pages.ts';
import type { Segment } from '../../core/history/merge-plan.ts';
import { compareRows } from '../../core/history/sort-rows.ts';
import { addTailEntries, hasValidTags } from '../../core/history/tail-block.ts';
import { decodeTransactionPage, withReplayKey } from '../../core/history/transaction-pages.ts';
import type { StoredBody } from '../../core/stored-block.ts';
import type { Transaction } from '../database.ts';
import { collectBalances } from '../history/balance-checkpoints.ts';
import { readSegments } from '../history/merge.ts';
import { readBalanceCheckpoint, type StoredPage } from '../history/read-pages.ts';
import { listTail, readTailBlock } from '../history/tail.ts';
import { BALANCE_PAGE, TRANSACTION_PAGE } from '../history/write-pages.ts';
import type { Runner } from '../sql/statement.ts';

/** A longer chain is compared in ranges of several heights. */
const MAX_RANGES = 2 ** 20;
const BATCH_PAGES = 256;

export interface PageRow extends StoredPage {
  readonly kind: number;
}

/** Decodes the pages of one block. A page that cannot be read is left out, which the block's hashes reveal. */
export function decodeBlockPages(pages: readonly PageRow[]): { body: StoredBody; balances: BalanceList } {
  const ofKind = (wanted: number) => pages.filter(({ kind }, at) => kind === wanted && isInSequence(pages, at));
  return {
    body: ofKind(TRANSACTION_PAGE).flatMap(
      (page) => orNull(() => decodeTransactionPage(page).map(withReplayKey)) ?? [],
    ),
    balances: orNull(() => decodeBalancePages(ofKind(BALANCE_PAGE))) ?? new Uint8Array(),
  };
}

function isInSequence(pages: readonly PageRow[], at: number): boolean {
  const { kind, page } = pages[at]!;
  return page === (pages[at - 1]?.kind === kind ? pages[at - 1]!.page + 1 : 0);
}

/** Compares the index with the blocks. Their orders differ, so it compares a checksum of the entries of each height. */
export class IndexCheck {
  readonly #from: number;
  readonly #span: number;
  /** The checksums of the blocks minus those of the index. */
  readonly #sums: Int32Array;
  /** The entries that `#flush` counts next. */
  readonly #entries = new EntryList();

  constructor(from: bigint, to: bigint) {
    const heights = Math.max(1, Number(to - from) + 1);
    this.#from = Number(from);
    this.#span = Math.ceil(heights / MAX_RANGES);
    // The last range collects the entries above the last block.
    this.#sums = new Int32Array(Math.ceil(heights / this.#span) + 1);
  }

  addBlock(height: bigint, body: readonly ReceiptRow[], balances: BalanceList): void {
    this.#entries.addBlock({ height, receipts: packReceipts(body), balances });
    this.#flush(1);
  }

  /** Reads the whole index. @returns the first and last height of each range in which it is wrong */
  async findFaults(tx: Transaction): Promise<[bigint, bigint][]> {
    const faults: [bigint, bigint][] = [];
    const segments = (await readSegments(tx())).filter(({ state }) => state === 'ready');
    for (const segment of segments) {
      if (!(await this.#subtract(tx, segment))) faults.push([segment.first_height, segment.last_height]);
    }
    for (const { height } of await listTail(tx())) {
      // Lookups skip the rows of heights that a segment covers.
      const isVisible = segments.every(({ last_height }) => last_height < height);
      if (!(isVisible && (await this.#subtractTail(tx, height)))) faults.push([height, height]);
    }
    for (const [range, sum] of this.#sums.entries()) {
      const first = this.#from + range * this.#span;
      if (sum !== 0) faults.push([BigInt(first), BigInt(first + this.#span - 1)]);
    }
    return faults;
  }

  /** @returns false if a search could miss entries, because its pages are unreadable or out of order */
  async #subtract(tx: Transaction, { id, first_height, last_height }: Segment): Promise<boolean> {
    const filter = { firstHeight: Number(first_height), lastHeight: Number(last_height), from: null, below: null };
    const batches = tx()<SortedPage[]>`select first, data from index_page where segment = ${id} order by first`;
    let previous: Uint8Array = new Uint8Array(ENTRY_BYTES);
    let isSound = true;
    for await (const pages of batches.cursor(BATCH_PAGES)) {
      for (const { first, data } of pages) {
        if (orNull(() => decodeIndexPage(data, this.#entries)) === null) this.#entries.clear();
        const entries = this.#entries.bytes;
        isSound &&= equalBytes(entries.subarray(0, ENTRY_BYTES), first) && isSorted(Buffer.concat([previous, entries]));
        previous = entries.slice(-ENTRY_BYTES);
        this.#entries.filter(filter);
        this.#flush(-1);
      }
    }
    return isSound;
  }

  /** @returns false if a search could miss entries, because the row is unreadable or has a wrong tag */
  async #subtractTail(tx: Transaction, height: bigint): Promise<boolean> {
    try {
      const block = (await readTailBlock(tx(), height))!;
      addTailEntries(block, this.#entries);
      return hasValidTags(block);
    } catch (error) {
      if (error instanceof RangeError) return false;
      throw error;
    } finally {
      this.#flush(-1);
    }
  }

  #flush(sign: number): void {
    this.#entries.splitPairs();
    const entries = this.#entries.bytes;
    const view = viewOf(entries);
    for (let at = 0; at < entries.length; at += ENTRY_BYTES) {
      let sum = 0;
      for (let word = at; word < at + ENTRY_BYTES; word += 4) {
        sum = Math.imul(sum ^ view.getInt32(word), 0x9e3779b1);
        sum ^= sum >>> 15;
      }
      const range = Math.floor((heightAt(view, at) - this.#from) / this.#span);
      this.#sums[Math.min(Math.max(range, 0), this.#sums.length - 1)]! += sign * sum;
    }
    this.#entries.clear();
  }
}

function isSorted(entries: Entries): boolean {
  const view = viewOf(entries);
  for (let at = ENTRY_BYTES; at < entries.length; at += ENTRY_BYTES) {
    if (compareRows(view, at - ENTRY_BYTES, view, at, ENTRY_BYTES) >= 0) return false;
  }
  return true;
}

/** The heights of the checkpoints that do not follow from the checkpoint before them and the changes in between. */
export async function findBalanceCheckpointFaults(tx: Transaction): Promise<bigint[]> {
  const run: Runner = (work) => work(tx());
  const checkpoints = await tx()<{ height: bigint }[]>`select height from checkpoint where is_ready order by height`;
  const faults: bigint[] = [];
  for (const [at, { height }] of checkpoints.slice(1).entries()) {
    const stored: Uint8Array[] = [];
    for await (const rows of readBalanceCheckpoint(run, height)) stored.push(rows);
    const expected = await collectBalances(run, checkpoints[at]!.height, height).catch((error: unknown) => {
      if (error instanceof RangeError) return null;
      throw error;
    });
    if (expected === null || !Buffer.concat(stored).equals(expected)) faults.push(height);
  }
  return faults;
}

/** Damaged bytes can make a decoder fail in any way. */
function orNull<T>(decode: () => T): T | null {
  try {
    return decode();
  } catch {
    return null;
  }
}
