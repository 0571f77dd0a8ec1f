import assert from 'node:assert/strict';
import type postgres from 'postgres';
import { until } from '#test/support/command.ts';

/** Waits until the views use the rows of `database.sql_rows`, and these have reached the last block. */
export async function untilRowsFilled(sql: postgres.Sql): Promise<void> {
  await until('the SQL rows', async () => {
    const rows = await sql`
      select from sql_rows, v_extent where state = 'ready' and transactions_height = latest and accounts_height = latest`;
    return rows.length > 0;
  });
}

/** Asserts for every account, and at every height at which it changed, that its history adds up to its balance. */
export async function assertHistoriesAddUp(sql: postgres.Sql): Promise<void> {
  const wrong = await sql`
    with changes as (
      select address, height, sum(sum(amount)) over (partition by address order by height) as total
      from v_balance_changes group by address, height)
    select address, height, total from changes
    where total <> coalesce((select amount from account_at(address, changes.height)), 0)
    union all
    select address, a.height, total from v_accounts a
    left join (select distinct on (address) address, total from changes order by address, height desc) latest using (address)
    where coalesce(total, 0) <> a.amount`;
  assert.deepEqual([...wrong], []);
}

/** The views that `database.sql_rows` switches, and those that read the table of addresses. */
const HISTORY_VIEWS = [
  'v_transactions',
  'v_account_transactions',
  'v_balance_changes',
  'v_balance_history',
  'v_accounts',
];

/** The sorted rows of some views. */
export async function readViews(sql: postgres.Sql, names = HISTORY_VIEWS): Promise<Record<string, string[]>> {
  const views: Record<string, string[]> = {};
  for (const view of names) {
    views[view] = (await sql.unsafe(`select r::text from ${view} r order by 1`)).map(({ r }) => r);
  }
  return views;
}
