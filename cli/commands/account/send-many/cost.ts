import type { DryRunResult } from '#api/routes/transactions/dry-run.ts';
import { formatTokens } from '#api/text/amounts.ts';
import { divideUp, max } from '#chain/encoding/bigint.ts';
import { PROTOCOL_VERSION } from '#chain/governance/protocol-state.ts';
import { sumAmounts } from '#chain/state/account.ts';
import { stateSpaceOf } from '#chain/state/state-size.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { requireSuccess } from '#cli/client/receipt.ts';
import { expectsFailure } from '#cli/client/review/options.ts';
import { prepareOptionsOf, type SubmitFlags } from '#cli/client/submit.ts';
import { readAddressFormat } from '#cli/client/text/display.ts';
import type { Payment } from '#cli/lists/payments.ts';
import { formatColumns } from '#cli/terminal/columns.ts';
import { note, progressNotes } from '#cli/terminal/terminal.ts';
import { CodedError } from '#runtime/errors.ts';
import { toDryRun } from '#sdk/client/queries/results.ts';
import { findFailures } from '#sdk/client/review/failures.ts';
import type { Hazard } from '#sdk/client/review/types.ts';
import { requestDryRun } from '#sdk/client/transactions/dry-run.ts';
import { settledDryRun, tryDryRun } from '#sdk/client/transactions/forecast.ts';
import { estimateGrowth } from '#sdk/client/transactions/growth-estimate.ts';
import { feeOf, randomNonce } from '#sdk/client/transactions/prepare.ts';
import { messageOf, type Planned, prepareUnsigned, ROUND_TRANSACTIONS, type Run } from './run.ts';

/** Nodes ration dry runs. This many cover the longest list without memos. */
const MAX_CHECKED = 160;

/** A transaction with its forecast, in uPOKT. */
export interface Quote extends Planned {
  readonly fee: bigint;
  /** The most that its new state can cost, and the least. */
  readonly growth: bigint;
  readonly leastGrowth: bigint;
  /** What its dry run has shown. */
  readonly hazards: readonly Hazard[];
}

/**
 * Forecasts what each transaction costs at most, and makes that its maximum fee unless --max-fee is given.
 * @throws TX_REFUSED if --max-fee is too low, and with --dry-run for any rejection
 */
export async function quoteAll(run: Run, transactions: readonly Payment[][], flags: SubmitFlags): Promise<Quote[]> {
  const { client, networkId } = run;
  const [{ protocolVersion }, { height, stateSize }] = await Promise.all([client.governance(), client.health()]);
  const params = (await client.params()).set(PROTOCOL_VERSION, String(protocolVersion));
  const bytePrice = stateSize?.bytePrice ?? 0n;
  const { sizes, measured, failures } = await measureGrowth(run, transactions, bytePrice, flags);
  const envelope = { networkId, nonce: randomNonce(), validUntilHeight: height };
  const given = prepareOptionsOf(flags).maxFee;
  // The list itself can raise the price. The transactions of a round, and all files, may be committed in any order.
  const round = flags.generateOnly ? transactions.length : ROUND_TRANSACTIONS;
  let stateBytes = stateSize?.bytes ?? 0;
  const recipients = new Set<string>();
  return transactions.map((payments, index) => {
    if (index % round === 0)
      stateBytes = sizes.slice(index, index + round).reduce((sum, size) => sum + size, stateBytes);
    const size = sizes[index]!;
    const fee = feeOf({ ...envelope, message: messageOf(run, payments) }, params);
    const growth = (stateSpaceOf(params, stateBytes - size)?.bytePrice ?? 0n) * BigInt(size);
    const forecast = stateSize === undefined ? null : fee + growth || 1n;
    // Each dry run counts a new account, but only one transaction pays for it.
    const isCertain = index < measured && !payments.some(({ to }) => recipients.has(to));
    for (const { to } of payments) recipients.add(to);
    const leastGrowth = isCertain ? bytePrice * BigInt(size) : 0n;
    const hazards = failures.get(index) ?? [];
    return { payments, fee, growth, leastGrowth, hazards, maxFee: given === undefined ? forecast : given };
  });
}

/** The bytes that each transaction adds. After the first `measured` of them, every recipient counts as new. */
async function measureGrowth(
  run: Run,
  transactions: readonly Payment[][],
  bytePrice: bigint,
  flags: SubmitFlags,
): Promise<{ sizes: number[]; measured: number; failures: Map<number, Hazard[]> }> {
  const progress = progressNotes();
  const sizes = transactions.map((payments) => estimateGrowth(messageOf(run, payments)));
  // The size of a proposal also depends on those before it.
  const isMeasurable = bytePrice > 0n && run.group === null;
  const tried = isMeasurable ? transactions : transactions.slice(0, flags.dryRun ? MAX_CHECKED : 1);
  const failures = new Map<number, Hazard[]>();
  let measured = 0;
  for (const [index, payments] of tried.entries()) {
    progress(`${index} of ${tried.length} transactions are checked`);
    const unsigned = await prepareUnsigned(run, payments, prepareOptionsOf(flags));
    // Pending transactions are awaited only once.
    const tryRun = failures.size > 0 || expectsFailure(flags) ? tryDryRun : settledDryRun;
    const result = await (flags.dryRun ? requestDryRun : tryRun)(run.client, unsigned);
    if (result === null) break;
    if (result.result_code !== 0) failures.set(index, reviewFailure(unsigned.message, result, payments, flags));
    if (isMeasurable) measured++;
    if (isMeasurable && result.result_code === 0)
      sizes[index] = Number(divideUp(BigInt(result.cost.state_growth), bytePrice));
  }
  if (flags.dryRun && tried.length < transactions.length)
    note(`only the first ${tried.length} transactions were tried`);
  return { sizes, measured, failures };
}

/** @throws TX_REFUSED, as `quoteAll` */
function reviewFailure(
  message: Message,
  result: DryRunResult,
  payments: readonly Payment[],
  flags: SubmitFlags,
): Hazard[] {
  const place = `the transaction that begins with line ${payments[0]!.line}`;
  // Once it is signed, a rejected transaction holds its rows until it expires.
  const exceedsMaxFee = flags.maxFee !== undefined && result.error.startsWith('MAX_FEE_EXCEEDED:');
  if (!result.accepted && (flags.dryRun || exceedsMaxFee)) requireSuccess(result, place);
  return findFailures([message], { forecast: toDryRun(result) });
}

/**
 * Shows the sums.
 * @returns the least that the sender keeps
 * @throws INSUFFICIENT_FUNDS, so that a list does not stop halfway for lack of funds
 */
export async function reviewCost(run: Run, quotes: readonly Quote[]): Promise<bigint> {
  const { client, networkId, payer, sender, group } = run;
  const sumOf = (part: 'fee' | 'growth' | 'leastGrowth' | 'maxFee'): bigint =>
    quotes.reduce((sum, one) => sum + (one[part] ?? 0n), 0n);
  const [growth, limit] = [sumOf('growth'), sumOf('maxFee')];
  const fees = sumOf('fee') + growth;
  const unpaid = quotes.flatMap(({ payments }) => payments);
  const total = sumAmounts(unpaid);
  note(
    formatColumns([
      ['run', run.name],
      ['from', `${payer} on ${networkId}`],
      ['rows to pay', `${unpaid.length} of ${run.payments.length}`],
      [group === null ? 'transactions' : 'proposals', quotes.length],
      ['total', formatTokens(total)],
      ['fees', formatTokens(fees)],
      ...(growth > 0n ? [['of which state growth', formatTokens(growth)]] : []),
      ['maximum fees', limit === 0n ? 'no limit' : formatTokens(limit)],
    ]),
  );
  // An upper bound must not refuse an account that can pay.
  const least = sumOf('fee') + sumOf('leastGrowth');
  const costs = group === null ? { [payer]: total + least } : { [payer]: total, [sender.address]: least };
  const formatAddress = await readAddressFormat(client);
  let rest = 0n;
  for (const [address, cost] of Object.entries(costs)) {
    const balance = await client.balance(address);
    const holding = `${formatAddress(address)} has ${formatTokens(balance)}`;
    if (balance < cost)
      throw new CodedError('INSUFFICIENT_FUNDS', `${holding}, and needs ${formatTokens(cost)}. Fund it first`);
    const most = address === sender.address ? cost + fees - least : cost;
    if (balance < most) note(`warning: ${holding}, and may need ${formatTokens(most)}. The run could stop early`);
    if (address === sender.address) rest = max(0n, balance - most);
  }
  return rest;
}
