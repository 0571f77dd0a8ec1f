import type { Transaction } from '../database.ts';
import type { Sql } from '../pool.ts';
import { ROW_PROGRESS } from '../schema/fragments.ts';
import { FENCE } from '../schema/layout.ts';
import { type ViewSource, viewsOn } from '../schema/switched-views.ts';
import { BLOCK_TRANSACTIONS } from '../schema/transaction-pages.ts';
import { isLockTimeout } from '../server/database-errors.ts';
import { Statement } from '../sql/statement.ts';
import { ROW_COLUMNS, transactionRows } from './transaction-rows.ts';

/**
 * The tables of `database.sql_rows`. Whoever changes them locks the one row of table `sql_rows` first, and moves its
 * heights in the same transaction. The views read the pages above those heights, so their answers never depend on the
 * progress.
 */
const ROW_TABLES = ['tx_row', 'payee_row', 'account_row'] as const;

/** One step ends with the block that reaches this many transactions: about 0.2 s of work. */
const STEP_TRANSACTIONS = 5_000;
const STEP_BLOCKS = 2_000;
/** New queries of a view wait this long at most while it is switched. */
const SWITCH_WAIT_MS = 50;

/** Each step raises the ID. With the same one, it would read every version of the row that a long transaction keeps. */
const IS_LATEST = 'id = (select max(id) from sql_rows)';

/** The rows of `payee_row` that belong to some rows of `tx_row`. */
const payeeRows = (rows: string): string => `
  select b.height, t.index, unnest(t.other_payees) as address
  from (select distinct height from ${rows} where payee is not null) b
  cross join lateral (select * from (${BLOCK_TRANSACTIONS}) t where height = b.height ${FENCE}) t`;

/** By the column of `sql_rows` that it advances: adds the writes for the blocks that a condition selects. */
const FILLS = {
  transactions_height(statement: Statement, blocks: string): void {
    const added = statement.add(
      `insert into tx_row select t.* from gate, (${transactionRows(blocks)}) t returning height, payee`,
    );
    statement.add(`insert into payee_row ${payeeRows(added)}`);
  },
  accounts_height(statement: Statement, blocks: string): void {
    statement.add(`
      insert into account_row select encode(address, 'hex'), amount_of(amount), height
      from gate, (select distinct on (address) * from block_balance where ${blocks} order by address, height desc) b
      on conflict (address) do update set amount = excluded.amount, height = excluded.height`);
  },
} as const;

export interface RowProgress {
  readonly state: 'off' | 'filling' | 'ready';
  readonly transactions_height: bigint;
  /** Null if `account_row` must be rebuilt. */
  readonly accounts_height: bigint | null;
  readonly latest: bigint;
}

export async function readProgress(sql: Sql): Promise<RowProgress> {
  const [row] = await sql<RowProgress[]>`
    select state, transactions_height, accounts_height, (select max(height) from block) as latest from ${sql.unsafe(ROW_PROGRESS)}`;
  return row!;
}

/** Also notices that the views no longer read the rows, because a migration or `db restore` has created them again. */
export async function beginFilling(sql: Sql): Promise<void> {
  await sql`
    update sql_rows set state = 'filling' where state <> 'filling' and not exists (
      select from pg_rewrite r join pg_depend d on d.classid = 'pg_rewrite'::regclass and d.objid = r.oid
      where r.ev_class = 'v_transactions'::regclass and d.refobjid = 'transaction_rows'::regclass)`;
}

/**
 * Adds the next blocks to one of the tables. It does nothing while pruning or a restore holds the lock, or has moved
 * the height.
 * @returns the height that the table has reached, or null if it did nothing
 */
export async function fillStep(sql: Sql, column: keyof typeof FILLS, from: bigint): Promise<bigint | null> {
  const [next] = await sql<{ height: bigint | null }[]>`
    select max(height) as height from (
      select height, sum(transactions) over (order by height rows between unbounded preceding and 1 preceding) as before
      from block where height > ${from} order by height limit ${STEP_BLOCKS}) b
    where coalesce(before, 0) < ${STEP_TRANSACTIONS}`;
  const to = next!.height;
  if (to === null) return null;
  const statement = new Statement();
  const [above, upTo] = [statement.value(from, 'bigint'), statement.value(to, 'bigint')];
  statement.onlyIf(`exists (select from sql_rows where ${IS_LATEST} and ${column} = ${above} for update skip locked)`);
  FILLS[column](statement, `height > ${above} and height <= ${upTo}`);
  statement.add(`update sql_rows set id = id + 1, ${column} = ${upTo} from gate where ${IS_LATEST}`);
  return (await statement.run(sql, 'lazy')) ? to : null;
}

/** Fills `account_row` with the balances of the last block. */
export async function rebuildAccounts(tx: Transaction): Promise<void> {
  await tx()`set local statement_timeout = 0`;
  await tx()`select from sql_rows for update`;
  const { latest } = await readProgress(tx());
  await tx()`delete from account_row`;
  await tx()`insert into account_row select * from accounts_at(${latest})`;
  await tx()`analyze account_row`;
  await tx()`update sql_rows set accounts_height = ${latest}`;
}

/** Lets `v_accounts` read the pages until the next rebuild. @returns false if pruning or a restore holds the lock */
export async function abandonAccounts(sql: Sql): Promise<boolean> {
  const { count } = await sql`
    update sql_rows set accounts_height = null where id = (select id from sql_rows for update skip locked)`;
  return count > 0;
}

/** Identifies the oldest snapshot of this database, or of a standby that reports it. Autovacuum keeps no rows. */
export async function readOldestSnapshot(sql: Sql): Promise<string> {
  const [row] = await sql<{ id: string }[]>`
    select backend_xmin::text as id from pg_stat_activity
    where backend_xmin is not null and usesysid is not null and coalesce(datname = current_database(), true)
    order by age(backend_xmin) desc limit 1`;
  return row!.id;
}

export async function analyzeRows(sql: Sql): Promise<void> {
  await sql`analyze tx_row, payee_row`;
}

/** Lets the public views read the rows. @returns false if a query is in the way */
export function useRows(sql: Sql): Promise<boolean> {
  return switchViews(sql, 'rows', `update sql_rows set state = 'ready'`);
}

/** Lets the public views read only pages again, and deletes the rows. @returns false if a query is in the way */
export function dropRows(sql: Sql): Promise<boolean> {
  const reset = `update sql_rows set state = 'off', transactions_height = 0, accounts_height = null`;
  return switchViews(sql, 'pages', `${reset}; truncate ${ROW_TABLES.join(', ')}`);
}

/** The statements of one message are one transaction. A replaced view keeps its grants, and what depends on it. */
async function switchViews(sql: Sql, source: ViewSource, statements: string): Promise<boolean> {
  try {
    await sql.unsafe(`set local lock_timeout = ${SWITCH_WAIT_MS}; ${viewsOn(source)} ${statements}`);
    return true;
  } catch (error) {
    if (isLockTimeout(error)) return false;
    throw error;
  }
}

/** Follows a rollback to a height. */
export async function dropRowsAbove(sql: Sql, height: bigint): Promise<void> {
  await sql`
    update sql_rows set transactions_height = least(transactions_height, ${height}),
      accounts_height = case when accounts_height <= ${height} then accounts_height end`;
  await sql`delete from tx_row where height > ${height}`;
  await sql`delete from payee_row where height > ${height}`;
}

/** Call it in the transaction of pruning or a restore, after which the history begins with the state of a height. */
export async function dropRowsUpTo(sql: Sql, height: bigint): Promise<void> {
  await sql`
    update sql_rows set transactions_height = greatest(transactions_height, ${height}),
      accounts_height = case when accounts_height >= ${height} then accounts_height end`;
  await sql`delete from tx_row where height <= ${height}`;
  await sql`delete from payee_row where height <= ${height}`;
}

/** The first `most` heights at which the rows differ from the pages. It compares a checksum of each block. */
export async function findRowFaults(sql: Sql, most: number): Promise<bigint[]> {
  const sums = (rows: string) => `(select height, sum(hashtextextended(r::text, 0)) from (${rows}) r group by height)`;
  const differing = (table: string, expected: string): string => `
    select height from ${sums(`select * from ${table}`)} stored full join ${sums(expected)} expected using (height)
    where stored.sum is distinct from expected.sum`;
  const rows = await sql.unsafe<{ height: bigint }[]>(`
    ${differing('tx_row', `select ${ROW_COLUMNS} from (${BLOCK_TRANSACTIONS}) t where height <= (select transactions_height from sql_rows)`)}
    union ${differing('payee_row', payeeRows('tx_row'))}
    union
    select accounts_height from sql_rows
    where case when accounts_height is not null then
      (select sum(hashtextextended(r::text, 0)) from account_row r)
        is distinct from (select sum(hashtextextended(r::text, 0)) from accounts_at(accounts_height) r) end
    order by height limit ${most}`);
  return rows.map(({ height }) => height);
}
