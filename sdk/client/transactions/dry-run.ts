import type { Connection, RequestOptions } from '#api/client/connection.ts';
import { type DryRunResult, dryRunTx } from '#api/routes/transactions/dry-run.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { checkAllPayees } from '#chain/transactions/payees.ts';
import { signedBytes, type UnsignedTransaction } from '#chain/transactions/transaction.ts';
import { toDryRun } from '../queries/results.ts';
import type { DryRun } from '../queries/types.ts';

/** A signature is never sent, so the node cannot broadcast the transaction. @throws DRY_RUN_UNSUPPORTED, TX_* */
export async function requestDryRun(
  node: Connection,
  transaction: UnsignedTransaction,
  options?: RequestOptions,
): Promise<DryRunResult> {
  const request = { sign_bytes: toHex(signedBytes(transaction)) };
  checkAllPayees(transaction.message);
  return node.call(dryRunTx, request, options);
}

export async function dryRunTransaction(...args: Parameters<typeof requestDryRun>): Promise<DryRun> {
  return toDryRun(await requestDryRun(...args));
}
