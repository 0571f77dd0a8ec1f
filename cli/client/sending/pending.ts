import { setTimeout as sleep } from 'node:timers/promises';
import type { DryRunResult } from '#api/routes/transactions/dry-run.ts';
import { listUnconfirmedTxs } from '#api/routes/transactions/transactions.ts';
import type { UnsignedTransaction } from '#chain/transactions/transaction.ts';
import type { NodeClient } from '#sdk/node/node-client.ts';
import { tryDryRun, wouldFail } from '../forecast.ts';
import { unlessUnavailable } from '../text/optional.ts';

/** About one block. It is also the time that a transaction sent to another node gets to reach this one. */
const POLL_MS = 1_000;
const MAX_POLLS = 10;
/** With more in the mempool, the command does not try to wait for them. */
const MAX_PENDING = 100;

/** As `tryDryRun`. A pending transaction may remove the cause of a failure, so a failure is tried again after those. */
export async function settledDryRun(
  client: NodeClient,
  transaction: UnsignedTransaction,
): Promise<DryRunResult | null> {
  const first = await tryDryRun(client, transaction);
  if (!wouldFail(first)) return first;
  await unlessUnavailable(waitForPending(client));
  return (await tryDryRun(client, transaction)) ?? first;
}

/** True once the transactions that are pending now have left the mempool. */
export async function waitForPending(client: NodeClient): Promise<boolean> {
  let earlier: Set<string> | undefined;
  for (let polls = 0; polls < MAX_POLLS; polls++) {
    await sleep(POLL_MS);
    const { transactions, total_txs } = await client.call(listUnconfirmedTxs, { per_page: MAX_PENDING });
    if (earlier === undefined && total_txs > transactions.length) return false;
    earlier ??= new Set(transactions.map(({ hash }) => hash));
    // The oldest comes first.
    if (!earlier.has(transactions[0]?.hash ?? '')) return true;
  }
  return false;
}
