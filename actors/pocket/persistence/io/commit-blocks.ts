import { valueBytes } from '#chain/blocks/value-parts.ts';
import { equalBytes, toHex } from '#chain/encoding/hex.ts';
import { CodedError } from '#runtime/errors.ts';
import { errorCode } from '#runtime/io/postgres/errors.ts';
import type { StagedBlock } from '../core/staging.ts';
import type { Database, Transaction } from './database.ts';
import { queuesAddresses } from './history/account-history.ts';
import { addTail, tailBlocksOf } from './history/tail.ts';
import { addBlockPages, contentOf } from './history/write-pages.ts';
import type { Sql } from './pool.ts';
import { readHashAt } from './read-chain.ts';
import { byteaArray } from './sql/bytea.ts';
import { addRows, insertRows, type TableRows } from './sql/insert.ts';
import { Statement } from './sql/statement.ts';
import { requireStoredChain } from './stored-tip.ts';
import { removeActor, tablesOf } from './write-block.ts';

/** A larger commit is split into several statements. Above `blockRows` for each block, COPY saves more than they cost. */
const STATEMENT = { bodyBytes: 16_000_000, rows: 2_000, blockRows: 400, valueBytes: 400_000 };
/**
 * A proposal that is stored just after its height was decided is deleted by the next commit, at most one branch later.
 * A search further back would read every deleted row that an open backup keeps. A start deletes any older one.
 */
const SETTLED_HEIGHTS = 128n;
/** A concurrent commit of that height, or a session that lost its tables or statements. The transaction tells which. */
const UNEXPECTED_DATABASE = ['23505', '42P01', '26000', '42P05'];

export interface DecidedBlock {
  readonly block: StagedBlock;
  readonly commitQc: Uint8Array;
  /** True if `stage` has stored its proposal and pages. */
  readonly isSaved: boolean;
  /** The sum of all accounts after it. Null if it is that of its parent. */
  readonly accountTotal: bigint | null;
}

/**
 * Commits consecutive blocks with all their changes, and deletes the proposals that they settle. This is usually one
 * statement. A transaction handles the rest: a repeated commit, a database that is not as expected, removed actors.
 * @returns the number of rows written, not counting pages, and whether the blocks queue addresses
 * @throws COMMIT_CONFLICT, DATABASE_DIVERGED, CHAIN_MISSING
 */
export async function commitBlocks(
  database: Database,
  decided: readonly DecidedBlock[],
  deadlineMs: number,
): Promise<{ rows: number; hasAddresses: boolean }> {
  const tables = tablesOf(decided);
  const rows = countRows(tables);
  const bytes = decided.reduce((sum, { block, isSaved }) => sum + (isSaved ? 0 : block.body.length), 0);
  const isSimple =
    rows <= Math.min(STATEMENT.rows, STATEMENT.blockRows * decided.length) &&
    bytes <= STATEMENT.bodyBytes &&
    decided.reduce((sum, { block }) => sum + valueBytes(block.changes.values), 0) <= STATEMENT.valueBytes &&
    decided.every(({ block }) => block.changes.removedActors.length === 0);
  const isDone = isSimple && (await database.write(deadlineMs, (sql) => commitAtOnce(sql, decided, tables)));
  const written = isDone ? rows : await database.transaction(deadlineMs, (tx) => commitInSteps(tx, decided, tables));
  return { rows: written, hasAddresses: queuesAddresses(tables) };
}

/** Writes nothing and returns false unless the parent is the stored tip and the saved proposals are still there. */
async function commitAtOnce(
  sql: Sql,
  decided: readonly DecidedBlock[],
  tables: readonly TableRows[],
): Promise<boolean> {
  const statement = new Statement();
  const parent = statement.value(decided[0]!.block.header.parentHash, 'bytea');
  const saved = statement.value(hashesOf(decided.filter(({ isSaved }) => isSaved)), 'bytea[]');
  statement.onlyIf(`(select hash from block order by height desc limit 1) = ${parent}
    and (select count(*) from proposal where hash = any(${saved})) = cardinality(${saved})`);
  addBlockPages(
    statement,
    decided.flatMap(({ block, isSaved }) => (isSaved ? [] : contentOf(block))),
  );
  addRows(statement, tables);
  addIndexAndSettle(statement, decided);
  try {
    return await statement.run(sql);
  } catch (error) {
    if (UNEXPECTED_DATABASE.includes(errorCode(error))) return false;
    throw error;
  }
}

async function commitInSteps(
  tx: Transaction,
  decided: readonly DecidedBlock[],
  allTables: readonly TableRows[],
): Promise<number> {
  const { height, parentHash } = decided[0]!.block.header;
  const last = decided.at(-1)!.block.header.height;
  // Waits for a commit of an earlier incarnation still in progress. A lock on `block` would also wait for pruning.
  await tx()`lock table proposal in share row exclusive mode`;
  await requireStoredChain(tx(), { height: height - 1n, hash: parentHash }, (tip) => tip.height <= last);
  const fresh: DecidedBlock[] = [];
  for (const one of decided) if (fresh.length > 0 || !(await isStored(tx, one.block))) fresh.push(one);
  if (fresh.length === 0) return 0;
  for (const { block, isSaved } of fresh) {
    // A proposal and its pages are written and deleted together.
    if (isSaved && (await tx()`select from proposal where hash = ${block.hash}`).length > 0) continue;
    const statement = new Statement();
    addBlockPages(statement, [contentOf(block)]);
    await statement.run(tx());
  }
  const tables = fresh.length === decided.length ? allTables : tablesOf(fresh);
  await insertRows(tx, tables);
  const removed = fresh.flatMap(({ block }) => block.changes.removedActors.map((key) => ({ key, block })));
  for (const { key, block } of removed) await removeActor(tx, block.header.height, key);
  const statement = new Statement();
  addIndexAndSettle(statement, fresh);
  await statement.run(tx());
  return countRows(tables) + removed.length;
}

/** Adds the blocks to the tail of the index, and deletes their proposals and the pages of their rivals. */
function addIndexAndSettle(statement: Statement, decided: readonly DecidedBlock[]): void {
  const blocks = decided.map(({ block }) => block);
  addTail(statement, tailBlocksOf(blocks));
  const first = statement.value(blocks[0]!.header.height - SETTLED_HEIGHTS, 'bigint');
  const last = statement.value(blocks.at(-1)!.header.height, 'bigint');
  const settled = statement.add(
    `delete from proposal using gate where height between ${first} and ${last} returning height, hash`,
  );
  statement.add(`delete from block_page p using ${settled} s
    where s.hash <> all(${statement.value(hashesOf(decided), 'bytea[]')})
      and (select true from block b where b.hash = s.hash) is null and p.height = s.height and p.block = s.hash`);
}

/** True if an earlier attempt, whose reply was lost, has stored the block. @throws COMMIT_CONFLICT */
async function isStored(tx: Transaction, { header, hash }: StagedBlock): Promise<boolean> {
  const stored = await readHashAt(tx(), header.height);
  if (stored === null) return false;
  if (equalBytes(stored, hash)) return true;
  throw new CodedError(
    'COMMIT_CONFLICT',
    `The database has a different block at height ${header.height}. Check that no other node uses this schema.`,
    { height: header.height, ours: toHex(hash), theirs: toHex(stored) },
  );
}

function hashesOf(decided: readonly DecidedBlock[]): string {
  return byteaArray(decided.map(({ block }) => block.hash));
}

function countRows(tables: readonly TableRows[]): number {
  return tables.reduce((sum, { rows }) => sum + rows.length, 0);
}
