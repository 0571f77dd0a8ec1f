import { setImmediate } from 'node:timers/promises';
import { toHex } from '#chain/encoding/hex.ts';
import { BALANCE_BYTES } from '#chain/state/balance-list.ts';
import { runSteps } from '#runtime/util/steps.ts';
import { decodeBalancePages } from '../../core/history/balance-pages.ts';
import type { IndexPageBuilder } from '../../core/history/index-pages.ts';
import { addTailEntries, encodeTailBlock, type TailBlock } from '../../core/history/tail-block.ts';
import type { Page } from '../../core/history/transaction-pages.ts';
import type { StagedBlock } from '../../core/staging.ts';
import type { Sql } from '../pool.ts';
import { byteaArray } from '../sql/bytea.ts';
import { type Runner, Statement } from '../sql/statement.ts';
import { addSegment, BALANCE_PAGE, pageSource } from './write-pages.ts';

/** A row of table `index_tail`, without its data. */
export type TailRow = Omit<TailBlock, 'balances' | 'data'>;

/** Holds for all rows of the tail. It skips the deleted ones that a long transaction, such as a backup, keeps. */
const IS_UNSORTED = `height > (select coalesce(max(last_height), 0) from index_segment where state = 'ready')`;

const encoded = new WeakMap<StagedBlock, TailBlock>();

/** Leaves out the blocks that have nothing to index. Each block is encoded only once. */
export function tailBlocksOf(blocks: readonly StagedBlock[]): TailBlock[] {
  return blocks.flatMap((block) => {
    const { header, hash, receipts, balances, partyRows } = block;
    if (receipts.hashes.length + balances.length === 0) return [];
    return encoded.getOrInsertComputed(block, () =>
      encodeTailBlock({ height: header.height, receipts, balances, partyRows }, hash),
    );
  });
}

/** Adds the rows that make committed blocks searchable. */
export function addTail(statement: Statement, blocks: readonly TailBlock[]): void {
  if (blocks.length === 0) return;
  const rows = blocks.map(({ height, transactions, addresses, balances, hash }) => ({
    height: String(height),
    transactions,
    addresses,
    balances: balances.length / BALANCE_BYTES,
    block: `\\x${toHex(hash)}`,
  }));
  const columns = 'height bigint, transactions integer, addresses integer, balances integer, block bytea';
  statement.add(`insert into index_tail select t.* from gate, (${pageSource(statement, columns, rows, blocks)}) t`);
}

export function listTail(sql: Sql): Promise<TailRow[]> {
  return sql<TailRow[]>`select height, block as hash, transactions, addresses from index_tail order by height`;
}

/** Like `listTail`, unless the index is damaged. */
export function listUnsorted(sql: Sql): Promise<TailRow[]> {
  return sql<TailRow[]>`
    select height, block as hash, transactions, addresses from index_tail where ${sql.unsafe(IS_UNSORTED)} order by height`;
}

/** @returns null if the row is gone @throws RangeError if it does not fit the block's balances */
export async function readTailBlock(sql: Sql, height: bigint): Promise<TailBlock | null> {
  // The pages first: pruning deletes both at once, so they were complete if the row is still there.
  const pages = await sql<Page[]>`
    select items, data from committed_page where height = ${height} and kind = ${BALANCE_PAGE} order by page`;
  const [row] = await sql<(TailRow & { balances: number; data: Uint8Array })[]>`
    select height, block as hash, transactions, addresses, balances, data from index_tail where height = ${height}`;
  if (row === undefined) return null;
  const balances = decodeBalancePages(pages);
  if (balances.length === row.balances * BALANCE_BYTES) return { ...row, balances };
  throw new RangeError(`The index does not match the balances of block ${height}. Run \`potoroo db check\`.`);
}

/**
 * Replaces the oldest rows of the tail with a segment, in one statement. It does nothing unless these blocks are still
 * the oldest, so it can be repeated, lost in a crash, or raced by pruning.
 */
export async function sortTail(run: Runner, blocks: readonly TailBlock[], builder: IndexPageBuilder): Promise<void> {
  builder.entries.clear();
  for (const block of blocks) {
    addTailEntries(block, builder.entries);
    await setImmediate();
  }
  const statement = new Statement();
  const first = statement.value(blocks[0]!.height, 'bigint');
  const last = statement.value(blocks.at(-1)!.height, 'bigint');
  const hashes = statement.value(byteaArray(blocks.map(({ hash }) => hash)), 'bytea[]');
  statement.onlyIf(
    `array(select block from index_tail where ${IS_UNSORTED} and height <= ${last} order by height for update) = ${hashes}`,
  );
  statement.add(`delete from index_tail using gate where height between ${first} and ${last}`);
  addSegment(statement, blocks, await runSteps(builder.building()));
  await run((sql) => statement.run(sql, 'lazy'));
}
