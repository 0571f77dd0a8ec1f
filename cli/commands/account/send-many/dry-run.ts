import { toBigInt } from '../../../../sdk/client/queries/results.ts';
import { requestDryRun } from '../../../../sdk/client/transactions/dry-run.ts';
import type { PrepareOptions } from '../../../../sdk/client/transactions/prepare.ts';
import { requireSuccess } from '../../../client/receipt.ts';
import { note, progressNotes } from '../../../terminal/terminal.ts';
import type { Payment } from './payments.ts';
import { prepareUnsigned, type Run } from './run.ts';

/** Nodes ration dry runs. This many cover the longest list without memos. */
const MAX_TRANSACTIONS = 160;

/**
 * Executes each transaction by itself on the latest state.
 * @returns the uPOKT that they would pay for state growth
 * @throws TX_REFUSED
 */
export async function dryRunAll(
  run: Run,
  transactions: readonly Payment[][],
  options: PrepareOptions,
): Promise<bigint> {
  const progress = progressNotes();
  const tried = transactions.slice(0, MAX_TRANSACTIONS);
  let growth = 0n;
  for (const [done, payments] of tried.entries()) {
    progress(`${done} of ${tried.length} transactions would succeed`);
    const result = await requestDryRun(run.client, await prepareUnsigned(run, payments, options));
    requireSuccess(result, `the transaction that begins with line ${payments[0]!.line}`);
    growth += toBigInt(result.cost.state_growth);
  }
  if (tried.length < transactions.length)
    note(
      `warning: only the first ${tried.length} transactions were tried. The state growth of the others is not counted`,
    );
  return growth;
}
