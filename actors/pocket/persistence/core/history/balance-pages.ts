import { ADDRESS_BYTES } from '#chain/encoding/address.ts';
import { AMOUNT_BYTES, BALANCE_BYTES, type BalanceList } from '#chain/state/balance-list.ts';
import { HEIGHT_BYTES } from '#chain/transactions/receipts.ts';
import { fitted, KeyTable } from '#wasm/key-table.ts';
import { copyBytes, copyWords, viewOf } from '#wasm/slices.ts';
import { PAGE_BALANCES } from './layout.ts';
import { sortRowsInSteps } from './sort-rows.ts';
import type { Page } from './transaction-pages.ts';

/** Concatenated rows of an address (20), its amount (16) and the height of its last change (8), as in a checkpoint. */
export type DatedBalances = Uint8Array;
export const DATED_BYTES = BALANCE_BYTES + HEIGHT_BYTES;

/** All balances after a committed block. */
export interface CommittedBalances {
  readonly height: bigint;
  readonly hash: Uint8Array;
  /** Returns the rows, ordered by address, and yields meanwhile. */
  readonly sorting: Generator<void, DatedBalances>;
}

/**
 * A page holds balances that one block changed: rows of an address (20) and a big-endian amount. All its amounts have
 * the width that the largest needs. The SQL views read the layouts in this file too (migration 15).
 */
export function encodeBalancePages(balances: BalanceList): Page[] {
  const pages: Page[] = [];
  for (let at = 0; at < balances.length; at += PAGE_BALANCES * BALANCE_BYTES) {
    pages.push(encodePage(balances.subarray(at, at + PAGE_BALANCES * BALANCE_BYTES)));
  }
  return pages;
}

function encodePage(rows: BalanceList): Page {
  let zeros = AMOUNT_BYTES;
  for (let at = ADDRESS_BYTES; at < rows.length; at += BALANCE_BYTES) {
    for (let i = 0; i < zeros; i++) if (rows[at + i] !== 0) zeros = i;
  }
  const items = rows.length / BALANCE_BYTES;
  const data = Buffer.allocUnsafe(items * (BALANCE_BYTES - zeros));
  const [source, target] = [viewOf(rows), viewOf(data)];
  for (let from = 0, to = 0; from < rows.length; from += BALANCE_BYTES) {
    copyWords(source, from, target, to, ADDRESS_BYTES);
    to = copyBytes(rows, from + ADDRESS_BYTES + zeros, from + BALANCE_BYTES, data, to + ADDRESS_BYTES);
  }
  return { items, data };
}

export function decodeBalancePages(pages: readonly Page[]): BalanceList {
  const rows = new Uint8Array(pages.reduce((sum, { items }) => sum + items * BALANCE_BYTES, 0));
  let to = 0;
  for (const page of pages) to = decodePage(page, rows, to);
  return rows;
}

function decodePage({ items, data }: Page, rows: BalanceList, start: number): number {
  const width = data.length / items;
  for (let from = 0, to = start; from < data.length; from += width, to += BALANCE_BYTES) {
    copyBytes(data, from, from + ADDRESS_BYTES, rows, to);
    copyBytes(data, from + ADDRESS_BYTES, from + width, rows, to + BALANCE_BYTES - (width - ADDRESS_BYTES));
  }
  return start + items * BALANCE_BYTES;
}

export function withHeight(balances: BalanceList, height: bigint): DatedBalances {
  const dated = new Uint8Array((balances.length / BALANCE_BYTES) * DATED_BYTES);
  const [source, target] = [viewOf(balances), viewOf(dated)];
  for (let from = 0, to = 0; from < balances.length; from += BALANCE_BYTES, to += DATED_BYTES) {
    copyWords(source, from, target, to, BALANCE_BYTES);
    target.setBigUint64(to + BALANCE_BYTES, height);
  }
  return dated;
}

export function withoutHeights(dated: DatedBalances): BalanceList {
  const balances = new Uint8Array((dated.length / DATED_BYTES) * BALANCE_BYTES);
  const [source, target] = [viewOf(dated), viewOf(balances)];
  for (let from = 0, to = 0; from < dated.length; from += DATED_BYTES, to += BALANCE_BYTES) {
    copyWords(source, from, target, to, BALANCE_BYTES);
  }
  return balances;
}

/** The rows whose last change is above a height. It overwrites `dated`. */
export function changedAfter(dated: DatedBalances, height: bigint): DatedBalances {
  const view = viewOf(dated);
  let kept = 0;
  for (let at = 0; at + DATED_BYTES <= dated.length; at += DATED_BYTES) {
    if (view.getBigUint64(at + BALANCE_BYTES) <= height) continue;
    copyWords(view, at, view, kept, DATED_BYTES);
    kept += DATED_BYTES;
  }
  return dated.subarray(0, kept);
}

/** Keeps the row that was added last for each address. */
export class LatestBalances {
  readonly #addresses = new KeyTable(ADDRESS_BYTES);
  #words = new Uint32Array(0);

  add(dated: DatedBalances): void {
    const source = viewOf(dated);
    const size = this.#addresses.size + dated.length / DATED_BYTES;
    if (this.#words.byteLength < size * DATED_BYTES) {
      this.#words = fitted(this.#words, Math.ceil(1.5 * size) * (DATED_BYTES / 4));
    }
    const target = new DataView(this.#words.buffer);
    for (let from = 0; from < dated.length; from += DATED_BYTES) {
      copyWords(source, from, target, this.#addresses.add(dated, from) * DATED_BYTES, DATED_BYTES);
    }
  }

  /** Returns the rows, ordered by address, and yields meanwhile. Nothing may be added afterwards. */
  sorting(): Generator<void, DatedBalances> {
    return sortRowsInSteps(new Uint8Array(this.#words.buffer, 0, this.#addresses.size * DATED_BYTES), DATED_BYTES);
  }
}
