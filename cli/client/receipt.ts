import type { Transfer } from '#api/routes/ibc-transfers.ts';
import type { Cost } from '#api/routes/transactions/cost.ts';
import type { DryRunResult } from '#api/routes/transactions/dry-run.ts';
import { formatTokens, toPokt } from '#api/text/amounts.ts';
import { formatPacketId } from '#api/text/transfers.ts';
import { CodedError, unlessUnavailable } from '#runtime/errors.ts';
import type { CommittedTransaction, TransactionCost } from '#sdk/client/queries/types.ts';
import type { NodeClient } from '#sdk/node/node-client.ts';
import { note, print, printJson } from '../terminal/terminal.ts';
import { describeProposal, proposalOutcome, readProgress } from './propose.ts';
import { readDeadlines, withDates } from './text/dates.ts';
import { readAddressFormat, withBech32 } from './text/display.ts';
import { readSentTransfer, summarizeTransfer } from './text/transfers.ts';

/** What commands print about a transaction that they have sent, or have only tried. */

/** What a command adds to a receipt. */
export interface Subject {
  /** Its own JSON fields. */
  readonly shown: object;
  /** Says what the transaction does. @param height of its block; null for a forecast */
  readonly describeEffect?: ((height: bigint | null) => Promise<string | null>) | undefined;
}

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
  const transfer = await readSentTransfer(client, created);
  if (json) {
    const ids = {
      ...outcome,
      ...progress,
      ...(transfer && { transfer }),
      ...(referendum && { referendum: Number(referendum) }),
    };
    return printJson({ ...withExactAmounts(sent), ...result, ...(cost && { cost }), ...ids });
  }
  print(`hash    ${sent.hash}`);
  print(committed === null ? 'state   accepted' : `state   committed at height ${committed.height}`);
  print(costLine(sent, cost));
  if (sent.group !== undefined) print(`group   ${withBech32(sent.group, await readAddressFormat(client))}`);
  if (outcome !== null)
    print(`result  ${await withDates(client, describeProposal(outcome.proposal, created, progress))}`);
  if (referendum !== undefined) await printReferendum(client, Number(referendum));
  if (transfer !== null) printTransfer(transfer);
}

/** JSON parsers round a large number, so every bigint but a height or an ID becomes a string. */
function withExactAmounts(fields: object): object {
  const isAmount = (name: string, value: unknown) =>
    typeof value === 'bigint' && !/height$|^(?:proposal|referendum)$/.test(name);
  return Object.fromEntries(
    Object.entries(fields).map(([name, value]) => [name, isAmount(name, value) ? String(value) : value]),
  );
}

function printTransfer(transfer: Transfer): void {
  print(`packet  ${summarizeTransfer(transfer)}`);
  if (transfer.state === 'pending')
    note(`It is not delivered yet. Follow it with \`potoroo query transfer ${formatPacketId(transfer)} --wait\`.`);
}

function costLine({ fee, expected_cost }: Sent, cost: Cost | undefined): string {
  if (expected_cost !== undefined) return `cost    ${formatCost(expected_cost)}, as forecast`;
  return cost === undefined || cost.total === cost.fee ? `fee     ${formatTokens(fee)}` : `cost    ${formatCost(cost)}`;
}

async function printReferendum(client: NodeClient, id: number): Promise<void> {
  print(`result  referendum ${id}`);
  const referendum = await unlessUnavailable(client.referendum(id));
  if (referendum?.status === 'voting')
    print(`voting  up to height ${(await readDeadlines(client))(referendum.endHeight)}`);
}

/** The transaction may have been sent, so a failed query must not fail the command. */
export async function printEffect(
  client: NodeClient,
  describeEffect: Subject['describeEffect'],
  height: bigint | null,
): Promise<void> {
  const effect = describeEffect && (await unlessUnavailable(describeEffect(height)));
  if (effect) print(`${height === null ? 'expect' : 'result'}  ${await withDates(client, effect)}`);
}

/** @throws TX_REFUSED after printing, unless it would succeed */
export async function printDryRun(
  client: NodeClient,
  result: DryRunResult,
  { shown, describeEffect }: Subject,
  json: boolean,
): Promise<void> {
  if (json) printJson({ ...withExactAmounts(shown), dry_run: true, ...result });
  else {
    const events = result.created.filter((id) => !id.startsWith('payee-'));
    print(`state   dry run at height ${result.height}; nothing was sent`);
    print(`result  ${verdictOf(result)}${events.length === 0 ? '' : `: ${events.join(', ')}`}`);
    print(`cost    ${formatCost(result.cost)}`);
    print(`balance ${formatTokens(result.balance_before)} before, ${formatTokens(result.balance_after)} after`);
  }
  requireSuccess(result, 'the transaction');
  if (!json) await printEffect(client, describeEffect, null);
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
    .map(([name, amount]) => `${name} ${toPokt(amount)}`);
  return total === fee ? formatTokens(total) : `${formatTokens(total)} (${parts.join(', ')})`;
}

function costJson({ total, fee, stateGrowth, serviceFee }: TransactionCost): Cost {
  return { total: `${total}`, fee: `${fee}`, state_growth: `${stateGrowth}`, service_fee: `${serviceFee}` };
}
