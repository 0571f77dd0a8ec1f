/** The dry run of a review. A review also works without one, so none of these fails because a node is busy. */

import { type Abortable, sleep } from '#api/client/abort.ts';
import type { Connection } from '#api/client/connection.ts';
import type { DryRunResult } from '#api/routes/transactions/dry-run.ts';
import { listUnconfirmedTxs } from '#api/routes/transactions/transactions.ts';
import type { UnsignedTransaction } from '#chain/transactions/transaction.ts';
import { unlessUnavailable } from '#runtime/errors.ts';
import { requestDryRun } from './dry-run.ts';

const DRY_RUN_LIMITS = { timeoutMs: 5_000, retries: 1 };
/** About one block. It is also the time that a transaction sent to another node gets to reach this one. */
const POLL_MS = 1_000;
const MAX_POLLS = 10;
/** With more in the mempool, the review does not try to wait for them. */
const MAX_PENDING = 100;

/** Null if the node is too old or too busy, or the message has no dry run. */
export function tryDryRun(
  node: Connection,
  transaction: UnsignedTransaction,
  { signal }: Abortable = {},
): Promise<DryRunResult | null> {
  return unlessUnavailable(requestDryRun(node, transaction, { ...DRY_RUN_LIMITS, signal }));
}

/** True if the transaction would pay its fee for nothing. One that a node rejects costs nothing. */
export function wouldFail(forecast: DryRunResult | null): boolean {
  return forecast?.accepted === true && forecast.result_code !== 0;
}

/** As `tryDryRun`. A pending transaction may remove the cause of a failure, so a failure is tried again after those. */
export async function settledDryRun(
  node: Connection,
  transaction: UnsignedTransaction,
  options?: Abortable,
): Promise<DryRunResult | null> {
  const first = await tryDryRun(node, transaction, options);
  if (!wouldFail(first)) return first;
  await unlessUnavailable(waitForPending(node, options));
  return (await tryDryRun(node, transaction, options)) ?? first;
}

/** True once the transactions that are pending now have left the mempool. */
export async function waitForPending(node: Connection, { signal }: Abortable = {}): Promise<boolean> {
  let earlier: Set<string> | undefined;
  for (let polls = 0; polls < MAX_POLLS; polls++) {
    await sleep(POLL_MS, signal);
    const { transactions, total_txs } = await node.call(listUnconfirmedTxs, { per_page: MAX_PENDING }, { signal });
    if (earlier === undefined && total_txs > transactions.length) return false;
    earlier ??= new Set(transactions.map(({ hash }) => hash));
    // The oldest comes first.
    if (!earlier.has(transactions[0]?.hash ?? '')) return true;
  }
  return false;
}
