import { max } from '#chain/encoding/bigint.ts';
import { type DatedBalances, decodeBalancePages, withHeight } from '../../core/history/balance-pages.ts';
import type { SortedPage } from '../../core/history/index-pages.ts';
import {
  decodeTransactionPage,
  type Page,
  type StoredTransaction,
  withReplayKey,
} from '../../core/history/transaction-pages.ts';
import { isInWindow, type WindowEntry } from '../../core/replay-window.ts';
import type { Sql } from '../pool.ts';
import type { Runner } from '../sql/statement.ts';
import { BALANCE_PAGE, TRANSACTION_PAGE } from './write-pages.ts';

/** Pages per query: usually one or two megabytes. A page of IBC transactions can be as large as its block. */
export const BATCH_PAGES = 64;
const REMEMBERED_ROWS = 10_000;

export interface StoredPage extends Page {
  readonly height: bigint;
  readonly page: number;
}

/** The committed pages of one kind in a range of heights, in order, in batches. */
export async function* readPages(run: Runner, kind: number, from: bigint, to: bigint): AsyncGenerator<StoredPage[]> {
  for (let after = { height: from, page: -1 }; ;) {
    const pages = await run(
      (sql) => sql<StoredPage[]>`
        select height, page, items, data from committed_page
        where (height, kind, page) > (${after.height}, ${kind}, ${after.page}) and height <= ${to} and kind = ${kind}
        order by height, kind, page limit ${BATCH_PAGES}`,
    );
    if (pages.length > 0) yield pages;
    if (pages.length < BATCH_PAGES) return;
    after = pages.at(-1)!;
  }
}

/** The transactions of the committed blocks in a range, by height. Empty blocks are left out. */
export async function readTransactions(sql: Sql, from: bigint, to: bigint): Promise<Map<bigint, StoredTransaction[]>> {
  const blocks = await readTransactionPages(sql, from, to);
  return new Map([...blocks].map(([height, pages]) => [height, pages.flatMap(decodeTransactionPage)]));
}

/** Like `readTransactions`, without decoding them. */
export async function readTransactionPages(sql: Sql, from: bigint, to: bigint): Promise<Map<bigint, Page[]>> {
  const blocks = new Map<bigint, Page[]>();
  for await (const pages of readPages((work) => work(sql), TRANSACTION_PAGE, from, to)) {
    for (const page of pages) blocks.getOrInsert(page.height, []).push(page);
  }
  return blocks;
}

/** The height of the latest complete checkpoint at or below a height. */
export async function findBalanceCheckpoint(sql: Sql, height: bigint): Promise<bigint | null> {
  const [row] = await sql<{ height: bigint }[]>`
    select height from checkpoint where is_ready and height <= ${height} order by height desc limit 1`;
  return row?.height ?? null;
}

/** The rows of a checkpoint, ordered by address, in batches. */
export async function* readBalanceCheckpoint(run: Runner, height: bigint): AsyncGenerator<DatedBalances> {
  for (let after: Uint8Array = new Uint8Array(); ;) {
    const pages = await run(
      (sql) => sql<SortedPage[]>`
        select first, data from checkpoint_page where height = ${height} and first > ${after}
        order by first limit ${4 * BATCH_PAGES}`,
    );
    if (pages.length === 0) return;
    yield Buffer.concat(pages.map(({ data }) => data));
    after = pages.at(-1)!.first;
  }
}

/** The balances at a height: an earlier checkpoint, then the changes above it. An address's last row counts. */
export async function* readBalances(run: Runner, checkpoint: bigint, height: bigint): AsyncGenerator<DatedBalances> {
  yield* readBalanceCheckpoint(run, checkpoint);
  yield* readChangedBalances(run, checkpoint + 1n, height);
}

/** The balances that the blocks in a range changed, in order of height. */
export async function* readChangedBalances(run: Runner, from: bigint, to: bigint): AsyncGenerator<DatedBalances> {
  for await (const pages of readPages(run, BALANCE_PAGE, from, to)) {
    for (const page of pages) yield withHeight(decodeBalancePages([page]), page.height);
  }
}

export interface WindowRange {
  readonly height: bigint;
  /** How far ahead a transaction's last valid height can be. */
  readonly windowBlocks: number;
  /** Blocks from this height on are left out. */
  readonly below: bigint | null;
}

/**
 * The transactions in the replay window at a height, in no particular order. A bound transaction was committed at most
 * one window ago, except for evidence, which is valid for the maximum evidence age.
 */
export async function* committedInWindow(sql: Sql, range: WindowRange): AsyncGenerator<WindowEntry[]> {
  yield* windowInPages(sql, range);
  yield* readRemembered(sql, range.height);
}

/** The part of the replay window that is in stored blocks. */
export async function* windowInPages(sql: Sql, range: WindowRange): AsyncGenerator<WindowEntry[]> {
  const { height, windowBlocks, below } = range;
  const to = below !== null && below <= height ? below - 1n : height;
  const [base] = await sql<{ height: bigint }[]>`select height from beginning`;
  const first = (base?.height ?? 0n) + 1n;
  const from = max(height - BigInt(windowBlocks), first);
  const entriesIn = (pages: readonly Page[]): WindowEntry[] =>
    pages
      .flatMap(decodeTransactionPage)
      .filter((transaction) => isInWindow(transaction, height))
      .map(withReplayKey);
  for await (const pages of readPages((work) => work(sql), TRANSACTION_PAGE, from, to)) yield entriesIn(pages);
  // The heights are compared as a sum, so that the server searches by `lasts_until`.
  const lasting = sql<Page[]>`
    select items, data from committed_page
    where lasts_until >= ${height} and height + 0 between ${first} and ${from <= to ? from - 1n : to}`;
  for await (const pages of lasting.cursor(BATCH_PAGES)) yield entriesIn(pages);
}

/** The part of the replay window that came with a snapshot, or whose blocks were pruned. */
export async function* readRemembered(sql: Sql, height: bigint): AsyncGenerator<WindowEntry[]> {
  const pruned = sql<Omit<WindowEntry, 'replayKey'>[]>`
    select t.* from remembered_page p, unnest(p.valid_until_heights, p.transactions) t ("validUntilHeight", bytes)
    where p.lasts_until >= ${height} and (t."validUntilHeight" >= ${height} or t."validUntilHeight" = 0)`;
  for await (const rows of pruned.cursor(REMEMBERED_ROWS)) yield rows.map(withReplayKey);
  yield* sql<WindowEntry[]>`
    select replay_key as "replayKey", valid_until_height as "validUntilHeight", bytes from remembered
    where valid_until_height >= ${height} or valid_until_height = 0`.cursor(REMEMBERED_ROWS);
}
