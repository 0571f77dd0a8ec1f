import type { Cost } from '../../actors/pocket/api/routes/cost.ts';
import type { DryRunResult } from '../../actors/pocket/api/routes/dry-run.ts';
import { CodedError } from '../../runtime/errors.ts';
import type { CommittedTransaction, TransactionCost } from '../../sdk/client/queries/types.ts';
import type { NodeClient } from '../../sdk/node/node-client.ts';
import { note, print, printJson } from '../terminal/terminal.ts';
import { describeProposal, proposalOutcome, readProgress } from './propose.ts';

/** What commands print about a transaction that they have sent, or have only tried. */

interface Sent {
  readonly hash: string;
  readonly fee: bigint;
  readonly node: string;
  /** The forecast, if it is more than the fee and the transaction is not committed yet. */
  readonly expected_cost?: Cost;
  readonly group?: string;
}

/** @param committed null without --wait */
export async function printReceipt(
  client: NodeClient,
  sent: Sent,
  committed: CommittedTransaction | null,
  json: boolean,
): Promise<void> {
  const result = committed && { height: committed.height, result_code: committed.resultCode, error: committed.error };
  const cost = committed?.cost && costJson(committed.cost);
  const created = committed?.created ?? [];
  const outcome = proposalOutcome(created);
  const progress = committed && (await readProgress(client, committed));
  const [referendum] = created.flatMap((id) => /^referendum-(\d+)$/.exec(id)?.[1] ?? []);
  if (json) {
    const ids = { ...outcome, ...progress, ...(referendum && { referendum: Number(referendum) }) };
    return printJson({ ...sent, ...result, ...(cost && { cost }), ...ids });
  }
  print(`hash    ${sent.hash}`);
  print(committed === null ? 'state   accepted' : `state   committed at height ${committed.height}`);
  print(`fee     ${sent.fee} uPOKT`);
  if (cost !== undefined) print(`cost    ${formatCost(cost)}`);
  if (sent.expected_cost !== undefined) print(`cost    ${formatCost(sent.expected_cost)}, as forecast`);
  if (sent.group !== undefined) print(`group   ${sent.group}`);
  if (outcome !== null) print(`result  ${describeProposal(outcome.proposal, created, progress)}`);
  if (referendum !== undefined) print(`result  referendum ${referendum}`);
}

/** @param shown the command's own JSON fields. @throws TX_REFUSED after printing, unless it would succeed */
export function printDryRun(result: DryRunResult, shown: object, json: boolean): void {
  if (json) printJson({ ...shown, dry_run: true, ...result });
  else {
    const events = result.created.filter((id) => !id.startsWith('payee-'));
    print(`state   dry run at height ${result.height}; nothing was sent`);
    print(`result  ${verdictOf(result)}${events.length === 0 ? '' : `: ${events.join(', ')}`}`);
    print(`cost    ${formatCost(result.cost)}`);
    print(`balance ${result.balance_before} uPOKT before, ${result.balance_after} after`);
  }
  requireSuccess(result, 'the transaction');
  warnOfExecution(result);
}

export function warnOfExecution({ execution }: DryRunResult): void {
  if (execution?.error) note(`warning: the referendum would not execute today (${execution.error})`);
}

/** @throws TX_REFUSED */
export function requireSuccess(result: DryRunResult, subject: string): void {
  const { result_code: code, error } = result;
  if (code !== 0)
    throw new CodedError('TX_REFUSED', `${subject} ${verdictOf(result)} (code ${code}: ${error})`, { code });
}

function verdictOf({ accepted, result_code }: DryRunResult): string {
  if (result_code === 0) return 'would succeed';
  return accepted ? 'would fail in its block, and pay its fee' : 'would be rejected';
}

export function formatCost({ total, fee, state_growth, service_fee }: Cost): string {
  const parts = Object.entries({ fee, 'state growth': state_growth, 'service fee': service_fee })
    .filter(([, amount]) => amount !== '0')
    .map(([name, amount]) => `${name} ${amount}`);
  return total === fee ? `${total} uPOKT` : `${total} uPOKT (${parts.join(', ')})`;
}

function costJson({ total, fee, stateGrowth, serviceFee }: TransactionCost): Cost {
  return { total: `${total}`, fee: `${fee}`, state_growth: `${stateGrowth}`, service_fee: `${serviceFee}` };
}
