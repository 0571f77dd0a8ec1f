import type { Transaction } from '../database.ts';
import type { Sql } from '../pool.ts';
import { dropRowsAbove, dropRowsUpTo } from '../sql-rows/rows.ts';
import { dropTotalsBelow } from './account-totals.ts';

/** The tables that hold transactions and account balances. */
export const HISTORY_TABLES = [
  'block_page',
  'checkpoint',
  'checkpoint_page',
  'index_tail',
  'index_segment',
  'index_page',
  'balance_change',
  'account_total',
  'packet_event',
  'voucher_change',
] as const;

/** Removes the transactions and balances above a height. The indexer later deletes the dropped segments' pages. */
export async function dropHistoryAbove(tx: Transaction, height: bigint): Promise<void> {
  for (const table of [
    'block_page',
    'checkpoint',
    'checkpoint_page',
    'balance_change',
    'index_tail',
    'account_total',
    'packet_event',
    'voucher_change',
  ]) {
    await tx()`delete from ${tx()(table)} where height > ${height}`;
  }
  await tx()`update reason_start set first_height = least(first_height, ${height + 1n})`;
  await tx()`update transfer_start set first_height = least(first_height, ${height + 1n})`;
  await dropRowsAbove(tx(), height);
  await tx()`update index_segment set state = 'dropped' where first_height > ${height} or state = 'building'`;
  await tx()`update index_segment set last_height = ${height} where last_height > ${height} and state = 'ready'`;
}

/**
 * Makes the checkpoint of a height the base of the history. Afterwards nothing reads the block pages up to that height.
 * Call it in a transaction, after `writeBalanceCheckpoint`.
 */
export async function dropHistoryBelow(sql: Sql, height: bigint): Promise<void> {
  await dropRowsUpTo(sql, height);
  await dropTotalsBelow(sql, height);
  // The new base has other pages.
  await sql`update address_queue set progress = null where progress is not null`;
  await sql`delete from balance_change where height <= ${height}`;
  await sql`delete from packet_event where height <= ${height}`;
  await sql`delete from voucher_change where height <= ${height}`;
  await sql`delete from checkpoint where height < ${height}`;
  await sql`delete from checkpoint_page where height < ${height}`;
  // Before the segments: if these rows are becoming one, this waits for it.
  await sql`select from index_tail where height <= ${height} order by height for update`;
  await sql`delete from index_tail where height <= ${height}`;
  // In the order in which a merge locks them.
  await sql`select from index_segment where state <> 'dropped' order by id for update`;
  await sql`update index_segment set state = 'dropped' where last_height <= ${height} and state <> 'dropped'`;
  await sql`update index_segment set first_height = ${height + 1n} where first_height <= ${height} and state <> 'dropped'`;
}
