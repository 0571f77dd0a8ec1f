import type { DryRunResult } from '../../actors/pocket/api/routes/dry-run.ts';
import { messagesRunBy } from '../../actors/pocket/chain/transactions/message-codecs.ts';
import type { Message } from '../../actors/pocket/chain/transactions/messages.ts';
import type { UnsignedTransaction } from '../../actors/pocket/chain/transactions/transaction.ts';
import { CodedError } from '../../runtime/errors.ts';
import { requestDryRun } from '../../sdk/client/transactions/dry-run.ts';
import { feeOf } from '../../sdk/client/transactions/prepare.ts';
import { RecentChain } from '../../sdk/client/transactions/recent-chain.ts';
import type { NodeClient } from '../../sdk/node/node-client.ts';
import { note } from '../terminal/terminal.ts';
import { formatCost, warnOfExecution } from './receipt.ts';

/** A command also works without a forecast, so it does not wait long for a busy node. */
const DRY_RUN_LIMITS = { timeoutMs: 5_000, retries: 1 };

/** Null if the node is too old or too busy, or the message has no dry run. */
export async function tryDryRun(client: NodeClient, transaction: UnsignedTransaction): Promise<DryRunResult | null> {
  try {
    return await requestDryRun(client, transaction, DRY_RUN_LIMITS);
  } catch (error) {
    if (error instanceof CodedError) return null;
    throw error;
  }
}

/**
 * Says what a transaction costs now, and the most that it can. A forecast failure is only a warning, because a pending
 * transaction may remove its cause.
 */
export async function showForecast(
  client: NodeClient,
  transaction: UnsignedTransaction,
): Promise<{ fee: bigint; forecast: DryRunResult | null }> {
  const chain = RecentChain.of(client);
  const params = await chain.params();
  const bytePrice = (await chain.health()).stateSize?.bytePrice ?? 0n;
  const { message, maxFee } = transaction;
  const fee = feeOf(transaction, params);
  const isFixed = message.type === 'utility.MessageSend' && bytePrice === 0n;
  const forecast = isFixed ? null : await tryDryRun(client, transaction);
  const cost = forecast?.result_code === 0 ? forecast.cost : null;
  const growth = cost === null && bytePrice > 0n ? `, plus ${bytePrice} for each byte of new state` : '';
  const now = cost && cost.total !== cost.fee ? `the cost is ${formatCost(cost)}` : `the fee is ${fee} uPOKT${growth}`;
  const beside = mayAddService(message) ? `, apart from ${params.get('add_service_fee')} if the service is new` : '';
  note(`${now}${maxFee === undefined ? '' : `; the transaction allows at most ${maxFee}${beside}`}`);
  if (forecast?.accepted && forecast.result_code !== 0)
    note(`warning: on the latest state it would fail, and pay its fee (${forecast.error})`);
  else if (forecast !== null) warnOfExecution(forecast);
  return { fee, forecast };
}

/** Its price is the only cost that a maximum fee does not limit. */
export function mayAddService(message: Message): boolean {
  return messagesRunBy(message).some(({ type }) => type === 'utility.MessageService');
}
