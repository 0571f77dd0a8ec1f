import type { Logger } from 'pino';
import { encodeBody, splitBody } from '#chain/blocks/body.ts';
import { packBalances } from '#chain/state/balance-list.ts';
import { packReceipts, type ReceiptRow } from '#chain/transactions/receipts.ts';
import { runSteps } from '#runtime/util/steps.ts';
import { LatestBalances, withHeight } from '../../core/history/balance-pages.ts';
import { IndexPageBuilder } from '../../core/history/index-pages.ts';
import type { AccountRow } from '../../protocol.ts';
import { type Database, LONG_ATTEMPT_MS, type Transaction } from '../database.ts';
import { checkpointBalancesIfDue, writeBaseBalances } from '../history/balance-checkpoints.ts';
import { compactIndex } from '../history/merge.ts';
import { addBlockPages, addSegment, type BlockContent } from '../history/write-pages.ts';
import { lockSchema } from '../schema-lock.ts';
import { Statement } from '../sql/statement.ts';

/** One batch converts at most this many blocks, and ends with the block that reaches this many transactions. */
const BATCH = { blocks: 20_000, transactions: 20_000 };
const BASE_ROWS = 10_000;
const PROGRESS_MS = 5_000;
const NO_DEADLINE = Number.POSITIVE_INFINITY;

/**
 * Copies the tables `tx` and `account` into pages. Each batch is one transaction, and its index segment records how far
 * the copy has come, so an interrupted conversion continues there.
 */
export async function convertRows(database: Database, log: Logger): Promise<void> {
  let reportedMs = performance.now();
  for (let done = -1n; ;) {
    const batch = await database.transaction(NO_DEADLINE, (tx) => convertBatch(tx, done), LONG_ATTEMPT_MS);
    if (batch === null) return;
    done = batch.height;
    await compactIndex(database);
    await checkpointBalancesIfDue((work) => database.run(NO_DEADLINE, work), done);
    if (performance.now() - reportedMs < PROGRESS_MS) continue;
    reportedMs = performance.now();
    // A warning, because commands log nothing less, and the node serves nothing meanwhile.
    log.warn({ ...batch, percent: Number((100n * done) / batch.latest) }, 'converting the stored blocks');
  }
}

/**
 * @param done a height that is known to be converted. Empty blocks leave no record of that
 * @returns null if nothing is left to convert
 */
async function convertBatch(tx: Transaction, done: bigint): Promise<{ height: bigint; latest: bigint } | null> {
  await tx()`set local statement_timeout = 0`;
  await lockSchema(tx);
  const [state] = await tx()<{ base: bigint; latest: bigint | null; converted: bigint | null; is_due: boolean }[]>`
    select state_from as base, latest, not exists (select from migration where version = 16) as is_due,
      greatest((select min(height) from checkpoint), (select max(last_height) from index_segment)) as converted
    from v_extent`;
  const { base, latest, converted, is_due } = state!;
  if (!is_due || latest === null) return null;
  if (converted === null) await convertBase(tx, base);
  const after = [base, converted ?? base, done].reduce((a, b) => (a > b ? a : b));
  const blocks = await readBlocks(tx, after);
  if (blocks.length === 0) return null;
  const statement = new Statement();
  addBlockPages(statement, blocks);
  // Without pairs, which the SQL functions of this schema version cannot read.
  const builder = new IndexPageBuilder();
  for (const block of blocks) builder.entries.addBlock(block);
  const pages = await runSteps(builder.building());
  const counted = blocks.map(({ height, transactions }) => ({ height, transactions: transactions.starts.length }));
  if (pages.length > 0) addSegment(statement, counted, pages);
  await statement.run(tx());
  return { height: blocks.at(-1)!.height, latest };
}

async function convertBase(tx: Transaction, base: bigint): Promise<void> {
  const balances = new LatestBalances();
  const batches = tx()<AccountRow[]>`select address, amount from account where height = ${base}`.cursor(BASE_ROWS);
  for await (const rows of batches) balances.add(withHeight(packBalances(rows), base));
  await writeBaseBalances(tx, base, balances);
}

async function readBlocks(tx: Transaction, after: bigint): Promise<BlockContent[]> {
  const blocks = await tx()<{ height: bigint; hash: Uint8Array }[]>`
    select height, hash from (
      select height, hash, sum(transactions) over (order by height) - transactions as earlier
      from (select height, hash, transactions from block where height > ${after} order by height limit ${BATCH.blocks}) b) b
    where earlier < ${BATCH.transactions} order by height`;
  const last = blocks.at(-1)?.height ?? after;
  const transactions = byHeight(
    await tx()<(ReceiptRow & { height: bigint; bytes: Uint8Array })[]>`
      select height, hash, replay_key as "replayKey", valid_until_height as "validUntilHeight", code, error, signer,
        recipient, message_type as "messageType", bytes
      from tx where height > ${after} and height <= ${last} order by height, index`,
  );
  const balances = byHeight(
    await tx()<(AccountRow & { height: bigint })[]>`
      select height, address, amount from account where height > ${after} and height <= ${last}`,
  );
  return blocks.map(({ height, hash }) => {
    const rows = transactions.get(height) ?? [];
    return {
      height,
      hash,
      transactions: splitBody(encodeBody(rows.map(({ bytes }) => bytes))),
      receipts: packReceipts(rows),
      balances: packBalances(balances.get(height) ?? []),
    };
  });
}

function byHeight<Row extends { height: bigint }>(rows: readonly Row[]): Map<bigint, Row[]> {
  return Map.groupBy(rows, (row) => row.height);
}
