import type postgres from 'postgres';
import { connect, startActor, type TestActor, testServer } from '#actors/pocket/persistence/testing/harness.ts';
import { hasCode } from '#runtime/errors.ts';
import { SQL_ROWS_SETTINGS } from '#runtime/io/postgres/embedded/settings.ts';
import { QUERY_CANCELED } from '#runtime/io/postgres/errors.ts';
import { measureQuery, obviousQueries, type QueryCost } from '#test/contracts/sql/queries.ts';
import { SyntheticChain } from '#test/contracts/sql/synthetic-chain.ts';
import { untilRowsFilled } from '#test/contracts/sql/views.ts';
import { until } from '#test/support/command.ts';
import { ProcessTable } from '../support/processes.ts';

const BLOCK_TRANSACTIONS = 2_000;
/** After so many blocks, writing waits for the rows. */
const STEP_BLOCKS = 10;
const RUNS = 5;
/** A query that takes longer is cancelled. */
export const TIMEOUT_MS = 3_000;

/** Queries that read all accounts or all transactions. */
export const SCANS: ReadonlyMap<string, string> = new Map([
  ['top holders', 'select * from v_accounts order by amount desc limit 10'],
  [
    'daily volume of the whole chain',
    `select date_trunc('day', time), sum(amount) from v_transactions where code = 0 group by 1`,
  ],
]);

export interface LongChain {
  readonly transactions: number;
  readonly write_s: number;
  /** The server's CPU time per transaction. */
  readonly database_us: Readonly<Record<'first' | 'last' | 'off', number>>;
  /** Per transaction. */
  readonly disk_bytes: Readonly<Record<'rows' | 'other', number>>;
  /** Null if it was cancelled. */
  readonly queries: readonly { name: string; on: QueryCost | null; off: QueryCost | null }[];
}

interface Plan {
  readonly accounts: number;
  readonly transactions: number;
  readonly limitMs: number;
}

/** The server is the only child of this process. */
const databaseUs = (): number => 1e6 * new ProcessTable().cpuOfDescendants(process.pid);

/** Writes synthetic blocks through the persistence actor, and runs the queries with `database.sql_rows` on and off. */
export async function measureLongChain(plan: Plan): Promise<LongChain> {
  const server = await testServer(SQL_ROWS_SETTINGS);
  const sql = connect(server.url);
  const chain = new SyntheticChain(plan.accounts);
  const withActor = async <T>(sqlRows: boolean, work: (actor: TestActor) => Promise<T>): Promise<T> => {
    const actor = await startActor(server.url, { genesis: chain.genesis, sqlRows, timeoutMs: 120_000 });
    return work(actor).finally(actor.stop);
  };
  try {
    const written = await withActor(true, (actor) => write(actor, sql, chain, plan));
    const transactions = chain.count;
    // A new actor does not wait for the load to fall before it rebuilds the rows of the accounts.
    await withActor(true, () => untilRowsFilled(sql));
    const [size] = await sql<LongChain['disk_bytes'][]>`
      select (sum(bytes) filter (where is_row) / ${transactions})::float8 as rows,
        (sum(bytes) filter (where not is_row) / ${transactions})::float8 as other
      from (select pg_total_relation_size(oid) as bytes, relname in ('tx_row', 'account_row') as is_row from pg_class
        where relnamespace = current_schema()::regnamespace and relkind = 'r') t`;
    const queries = new Map([...(await obviousQueries(sql, chain)), ...SCANS]);
    const on = await measureQueries(sql, queries);
    const isOff = async () => (await sql`select from v_sql_rows where state = 'off'`).length > 0;
    await withActor(false, () => until('the end of the rows', isOff));
    const off = await measureQueries(sql, queries);
    const offUs = await withActor(false, async (actor) => {
      const before = databaseUs();
      await chain.extend(actor, 5 * STEP_BLOCKS, BLOCK_TRANSACTIONS);
      return (databaseUs() - before) / (chain.count - transactions);
    });
    return {
      transactions,
      write_s: written.seconds,
      database_us: { first: written.first, last: written.last, off: offUs },
      disk_bytes: size!,
      queries: [...queries.keys()].map((name, index) => ({ name, on: on[index]!, off: off[index]! })),
    };
  } finally {
    await sql.end();
    await server.stop();
  }
}

/** @returns the duration, and the server's CPU time per transaction in the first and the last tenth */
async function write(actor: TestActor, sql: postgres.Sql, chain: SyntheticChain, { transactions, limitMs }: Plan) {
  await untilRowsFilled(sql);
  const [beganMs, cpuUs] = [performance.now(), [databaseUs()]];
  const isClose = async () => (await sql`select from v_sql_rows where height >= latest - 2`).length > 0;
  do {
    await chain.extend(actor, STEP_BLOCKS, BLOCK_TRANSACTIONS);
    await until('the rows', isClose);
    cpuUs.push(databaseUs());
    if (cpuUs.length % 10 === 1) process.stderr.write(`${chain.count} transactions\n`);
  } while (chain.count < transactions && performance.now() - beganMs < limitMs);
  const tenth = Math.ceil((cpuUs.length - 1) / 10);
  const from = (step: number) => (cpuUs[step + tenth]! - cpuUs[step]!) / (tenth * STEP_BLOCKS * BLOCK_TRANSACTIONS);
  return { seconds: (performance.now() - beganMs) / 1_000, first: from(0), last: from(cpuUs.length - 1 - tenth) };
}

/** The median run of each query, or its only one if it is slow. */
async function measureQueries(sql: postgres.Sql, queries: ReadonlyMap<string, string>): Promise<(QueryCost | null)[]> {
  await sql.unsafe(`set statement_timeout = ${TIMEOUT_MS}`);
  const costs: (QueryCost | null)[] = [];
  for (const query of queries.values()) {
    const runs: QueryCost[] = [];
    try {
      do runs.push(await measureQuery(sql, query));
      while (runs.length < RUNS && runs[0]!.ms < TIMEOUT_MS / 10);
    } catch (error) {
      if (!hasCode(error, QUERY_CANCELED)) throw error;
    }
    costs.push(runs.sort((a, b) => a.ms - b.ms)[runs.length >> 1] ?? null);
  }
  await sql`reset statement_timeout`;
  return costs;
}
