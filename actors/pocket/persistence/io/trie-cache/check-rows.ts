import { equalBytes } from '#chain/encoding/hex.ts';
import { hasCode } from '#runtime/errors.ts';
import { runSteps } from '#runtime/util/steps.ts';
import type { HolderTables } from '../../core/leaves/hashed-tables.ts';
import type { TableTree } from '../../core/leaves/leaf-table.ts';
import { RowCheck } from '../../core/leaves/row-check.ts';
import type { Transaction } from '../database.ts';
import { walkDelegators } from '../delegation/read-delegators.ts';
import { findBalanceCheckpoint, readBalances } from '../history/read-pages.ts';
import { readHashAt } from '../read-chain.ts';
import type { Runner } from '../sql/statement.ts';
import type { BlockId } from '../stored-tip.ts';

interface CheckOptions {
  readonly tables: HolderTables;
  readonly trees: readonly TableTree[];
  /** A block that was committed before the transaction began. */
  readonly tip: BlockId;
  /** Is awaited between the batches. */
  pause(): Promise<void>;
}

/**
 * Compares tables that came from their cache with the rows, in batches of about a megabyte.
 * @param tx with repeatable reads, because pruning and new checkpoints delete rows meanwhile
 * @returns the tables that differ
 */
export async function findDifferingTables(tx: Transaction, options: CheckOptions): Promise<TableTree[]> {
  const { tip, trees } = options;
  const stored = await readHashAt(tx(), tip.height);
  if (stored === null || !equalBytes(stored, tip.hash)) throw new Error(`the database has lost block ${tip.height}`);
  const differing: TableTree[] = [];
  for (const tree of trees) {
    const isEqual = await (tree === 'account' ? checkAccounts : checkDelegators)(tx, options).catch(falseIfMalformed);
    if (!isEqual) differing.push(tree);
  }
  return differing;
}

async function checkAccounts(tx: Transaction, { tables, tip, pause }: CheckOptions): Promise<boolean> {
  const check = new RowCheck(tables.account);
  const run: Runner = (work) => pause().then(() => work(tx()));
  const checkpoint = (await findBalanceCheckpoint(tx(), tip.height)) ?? -1n;
  for await (const rows of readBalances(run, checkpoint, tip.height)) check.addBalances(rows);
  return runSteps(check.finish());
}

async function checkDelegators(tx: Transaction, { tables, tip, pause }: CheckOptions): Promise<boolean> {
  const check = new RowCheck(tables.delegator);
  for await (const rows of walkDelegators(tx, tip.height)) {
    check.addLeaves(rows);
    await pause();
  }
  return runSteps(check.finish());
}

function falseIfMalformed(error: unknown): false {
  if (error instanceof RangeError || hasCode(error, 'STATE_CORRUPT')) return false;
  throw error;
}
