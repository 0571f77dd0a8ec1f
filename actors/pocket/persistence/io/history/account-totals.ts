import { max } from '#chain/encoding/bigint.ts';
import { BalanceTable } from '../../core/balance-table.ts';
import { decodeBalancePages } from '../../core/history/balance-pages.ts';
import type { Transaction } from '../database.ts';
import { HeightRows } from '../height-rows.ts';
import type { Sql } from '../pool.ts';
import type { CopyTarget } from '../sql/copy.ts';
import { addRows, insertRows, type TableRows } from '../sql/insert.ts';
import { type Runner, Statement } from '../sql/statement.ts';
import { findBalanceCheckpoint, readBalances, readPages } from './read-pages.ts';
import { BALANCE_PAGE } from './write-pages.ts';

/** Table `account_total`. Invariant: above its lowest row, every block that changes the sum of all accounts has a row. */
const TOTALS: CopyTarget = { table: 'account_total', columns: { height: 'int8', amount: 'numeric' } };
/** The totals of one step take about 20 MB at most. */
const STEP_BLOCKS = 200_000n;
const STATEMENT_ROWS = 2_000;

interface Total {
  readonly height: bigint;
  readonly amount: bigint;
}

export function totalRows(totals: readonly Total[]): TableRows {
  return { target: TOTALS, rows: totals.map(({ height, amount }) => [height, amount]) };
}

/** Begins the table again at a loaded state, unless it has that state's total. */
export async function recordTotal(tx: Transaction, { height, amount }: Total): Promise<void> {
  const [stored] = await tx()<
    Total[]
  >`select * from account_total where height <= ${height} order by height desc limit 1`;
  if (stored?.amount === amount) return;
  await tx()`delete from account_total`;
  await insertRows(tx, [totalRows([{ height, amount }])]);
}

/**
 * Extends the table downwards, over blocks that an earlier release stored.
 * @param pause is awaited between the batches of history
 * @returns false if it is complete
 */
export async function fillEarlierTotals(run: Runner, pause: () => Promise<void>): Promise<boolean> {
  const [lowest] = await run((sql) => sql<Total[]>`select * from account_total order by height limit 1`);
  const to = (lowest?.height ?? 0n) - 1n;
  const checkpoint = await run((sql) => findBalanceCheckpoint(sql, to));
  if (checkpoint === null) return false;
  const totals: Total[] = [];
  const paced: Runner = (work) => pause().then(() => run(work));
  for await (const total of replayTotals(paced, checkpoint, max(checkpoint, to - STEP_BLOCKS), to)) totals.push(total);
  // Newest first, so that an interruption leaves no gap.
  for (let above = to + 1n; totals.length > 0;) {
    const [statement, part] = [new Statement(), totals.splice(-STATEMENT_ROWS)];
    // Whatever removes the pages that were read also removes their checkpoint.
    statement.onlyIf(`exists (select from checkpoint where height = ${statement.value(checkpoint, 'bigint')} and is_ready)
      and (select min(height) from account_total) = ${statement.value(above, 'bigint')}`);
    addRows(statement, [totalRows(part)]);
    if (!(await run((sql) => statement.run(sql, 'lazy')))) break;
    above = part[0]!.height;
  }
  return true;
}

/** The totals at `from`, and at each later block that changes a balance. It holds all balances in memory. */
async function* replayTotals(run: Runner, checkpoint: bigint, from: bigint, to: bigint): AsyncGenerator<Total> {
  const accounts = new BalanceTable();
  for await (const rows of readBalances(run, checkpoint, from)) accounts.load(rows);
  let height = from;
  for await (const pages of readPages(run, BALANCE_PAGE, from + 1n, to)) {
    for (const page of pages) {
      if (page.height > height) yield { height, amount: accounts.total };
      height = page.height;
      accounts.apply(decodeBalancePages([page]), height);
    }
  }
  yield { height, amount: accounts.total };
}

/** Keeps the totals from a height on. */
export async function dropTotalsBelow(sql: Sql, height: bigint): Promise<void> {
  await sql`delete from account_total where height < (select max(height) from account_total where height <= ${height})`;
}

/** The first height whose recorded total is not the sum of its balances. */
export async function findTotalFault(tx: Transaction, stateFrom: bigint, latest: bigint): Promise<bigint | null> {
  const rows = await HeightRows.open<Total>(tx, TOTALS.table, 'select * from account_total order by height');
  let recorded: Total | undefined;
  for await (const { height, amount } of replayTotals((work) => work(tx()), stateFrom, stateFrom, latest)) {
    recorded = (await rows.upTo(height)).at(-1) ?? recorded;
    if (recorded !== undefined && recorded.amount !== amount) return height;
  }
  return null;
}
