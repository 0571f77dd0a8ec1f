import type postgres from 'postgres';
import { type SyntheticChain, timeOf } from './synthetic-chain.ts';

const NOBODY = '5e9c4ab5ae2e2d4f3dbb0f1e0a83d0e4c1a3f7aa';

/** Lookups as a user or a dashboard tool would write them. No result's size depends on the chain's length. */
export async function obviousQueries(sql: postgres.Sql, { busy, quiet }: SyntheticChain): Promise<Map<string, string>> {
  const [known] = await sql`
    select b.height::integer, b.hash as block, t.hash
    from v_blocks b, transaction_at(b.height, 7) t where b.height = (select latest / 2 from v_extent)`;
  const { height, block, hash } = known!;
  const at = (blocks: number) => `'${new Date(timeOf(height + blocks)).toISOString()}'`;
  const minute = `time >= ${at(0)} and time < ${at(6)}`;
  const involves = (address: string) => `signer = '${address}' or recipient = '${address}'`;
  const latest = 'order by height desc, index desc limit 20';
  return new Map([
    ['transaction by hash', `select * from v_transactions where hash = '${hash}'`],
    ['transactions of an address', `select * from v_transactions where ${involves(quiet)}`],
    ['latest 20 of an unknown address', `select * from v_transactions where ${involves(NOBODY)} ${latest}`],
    ['latest 20 of a busy address', `select * from v_transactions where ${involves(busy)} ${latest}`],
    ['latest 20 by height', `select * from v_transactions ${latest}`],
    ['latest 20 by time', 'select * from v_transactions order by time desc limit 20'],
    ['latest 5 failures', 'select * from v_transactions where code <> 0 order by height desc limit 5'],
    ['height of the last transaction', 'select max(height) from v_transactions'],
    [
      'transfers of a block',
      `select hash, signer, recipient, amount, fee from v_transactions where height = ${height}`,
    ],
    ['deposit by memo', `select * from v_transactions where memo = 'customer 202'`],
    ['volume of a minute', `select sum(amount), sum(fee) from v_transactions where ${minute} and code = 0`],
    ['active accounts of a minute', `select count(distinct signer) from v_transactions where ${minute}`],
    [
      'latest 5 messages of a type',
      `select * from v_messages where message_type = 'utility.MessageDelegate' order by height desc limit 5`,
    ],
    ['block by hash', `select * from v_blocks where hash = '${block}'`],
    ['block at a time', `select * from v_blocks where time <= ${at(0)} order by time desc limit 1`],
    ['balance of an address', `select * from v_accounts where address = '${busy}'`],
    ['account transactions', `select * from v_account_transactions where address = '${quiet}'`],
    ['balance history', `select * from v_balance_history where address = '${quiet}'`],
    ['balance changes with reasons', `select * from v_balance_changes where address = '${quiet}'`],
    [
      'relay pay of a minute by service',
      `select detail, sum(amount) from v_balance_changes where reason = 'relay_pay' and ${minute} group by detail`,
    ],
  ]);
}

export interface QueryCost {
  readonly rows: number;
  /** The pages of 8 kB that it read, from the cache or not. */
  readonly buffers: number;
  /** Planning and execution. */
  readonly ms: number;
}

export async function measureQuery(
  sql: postgres.Sql,
  query: string,
  values: postgres.ParameterOrJSON<never>[] = [],
): Promise<QueryCost> {
  // The first run also reads the catalog.
  await sql.unsafe(query, [...values]);
  const [row] = await sql.unsafe(`explain (analyze, timing off, buffers, format json) ${query}`, [...values]);
  const [{ Plan: plan, 'Planning Time': planning, 'Execution Time': execution }] = row!['QUERY PLAN'];
  const buffers = plan['Shared Hit Blocks'] + plan['Shared Read Blocks'];
  return { rows: plan['Actual Rows'], buffers, ms: planning + execution };
}
