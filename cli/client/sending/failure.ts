import { setTimeout as sleep } from 'node:timers/promises';
import type { DryRunResult } from '../../../actors/pocket/api/routes/transactions/dry-run.ts';
import { listUnconfirmedTxs } from '../../../actors/pocket/api/routes/transactions/transactions.ts';
import type { UnsignedTransaction } from '../../../actors/pocket/chain/transactions/transaction.ts';
import type { NodeClient } from '../../../sdk/node/node-client.ts';
import { tryDryRun, wouldFail } from '../forecast.ts';
import { unlessUnavailable } from '../text/optional.ts';
import { notSentError } from './not-sent.ts';

/** About one block. It is also the time that a transaction sent to another node gets to reach this one. */
const POLL_MS = 1_000;
const MAX_POLLS = 10;
/** With more in the mempool, the command does not try to wait for them. */
const MAX_PENDING = 100;

interface FailureFlags {
  readonly wait: boolean;
  readonly json: boolean;
  readonly allowFailure?: boolean;
}

/**
 * Holds back a transaction that would fail. A pending transaction may remove the cause, so it is refused only if it
 * still fails after those. A script that reads the receipt's JSON, or does not wait for the result, only gets a warning.
 * @returns the latest forecast
 * @throws TX_REFUSED
 */
export async function refuseFailure(
  client: NodeClient,
  transaction: UnsignedTransaction,
  forecast: DryRunResult | null,
  { wait, json, allowFailure }: FailureFlags,
): Promise<DryRunResult | null> {
  if (!wouldFail(forecast) || allowFailure || json || !(wait || process.stdout.isTTY)) return forecast;
  if (!(await unlessUnavailable(waitForPending(client)))) return forecast;
  const latest = await tryDryRun(client, transaction);
  if (latest !== null && wouldFail(latest)) throw notSentError(latest);
  return latest ?? forecast;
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
