import { CodedError } from '../../../../../runtime/errors.ts';
import { type listTopAccounts, TOP_ACCOUNTS } from '../../../api/routes/explorer.ts';
import { type BalancePage, Ranking } from '../../core/explorer/ranking.ts';
import type { Reply } from '../../core/json.ts';
import type { Database } from '../database.ts';
import { present } from '../queries/heights.ts';

/** The list stays full unless 99 % of these fall out of the ranking between two balance checkpoints. */
const CANDIDATES = 100 * TOP_ACCOUNTS;
/** Pages per statement. They hold at most 65,536 balances, so other requests wait only briefly. */
const PAGES = 64;

/**
 * No index orders the balances, because every transfer would have to update it. This reads the latest balance
 * checkpoint and the changes since, in short statements.
 * @throws RPC_BUSY if that checkpoint is replaced meanwhile
 */
export async function readTopAccounts(database: Database): Promise<Reply<typeof listTopAccounts>> {
  const [extent] = await database.query(
    'top_accounts',
    (sql) => sql<{ start: bigint | null; latest: bigint | null }[]>`
    select (select max(height) from checkpoint where is_ready) as start, latest from v_extent`,
  );
  const [start, height] = [present(extent?.start), present(extent?.latest)];
  const ranking = new Ranking(CANDIDATES);
  for await (const page of checkpointPages(database, start)) ranking.add(page);
  for await (const page of changedPages(database, start, height)) ranking.add(page);
  const intact = await database.query(
    'top_accounts',
    (sql) => sql`select from checkpoint, v_extent where height = ${start} and is_ready and height >= state_from`,
  );
  if (intact.length === 0) throw new CodedError('RPC_BUSY', 'the stored balances were compacted meanwhile: retry');
  const accounts = ranking.top(TOP_ACCOUNTS).map(([address, amount]) => ({ address, amount: String(amount) }));
  return { height, accounts };
}

async function* checkpointPages(database: Database, height: bigint): AsyncGenerator<BalancePage> {
  for (let after = ''; ; ) {
    const pages = await database.query(
      'top_accounts',
      (sql) => sql<(BalancePage & { address: string })[]>`
      select encode(first, 'hex') as address, data, row_bytes, amount_bytes from checkpoint_balance_page
      where height = ${height} and first > decode(${after}, 'hex') order by first limit ${PAGES}`,
    );
    yield* pages;
    if (pages.length < PAGES) return;
    after = pages.at(-1)!.address;
  }
}

async function* changedPages(database: Database, above: bigint, last: bigint): AsyncGenerator<BalancePage> {
  for (let after = { height: above + 1n, page: -1 }; ; ) {
    const { height, page } = after;
    const pages = await database.query(
      'top_accounts',
      (sql) => sql<(BalancePage & { height: bigint; page: number })[]>`
      select * from block_balance_page where height between ${height} and ${last} and (height > ${height} or page > ${page})
      order by height, page limit ${PAGES}`,
    );
    yield* pages;
    if (pages.length < PAGES) return;
    after = pages.at(-1)!;
  }
}
