import type { DryRunResult } from '#api/routes/transactions/dry-run.ts';
import { formatTokens, tokenName } from '#api/text/amounts.ts';
import { messagesRunBy } from '#chain/transactions/message-codecs.ts';
import type { Message } from '#chain/transactions/messages.ts';
import type { UnsignedTransaction } from '#chain/transactions/transaction.ts';
import { RecentChain } from '#sdk/client/transactions/recent-chain.ts';
import type { NodeClient } from '#sdk/node/node-client.ts';
import { note } from '../terminal/terminal.ts';
import { formatCost } from './receipt.ts';

/**
 * Says what a transaction costs now, and the most that it can.
 * @param isReviewed true if the user has yet to decide. Otherwise a plain fee is left to the receipt
 */
export async function showCost(
  client: NodeClient,
  { message, maxFee }: UnsignedTransaction,
  { fee, forecast }: { fee: bigint; forecast: DryRunResult | null },
  isReviewed: boolean,
): Promise<void> {
  const chain = RecentChain.of(client);
  const bytePrice = (await chain.health()).stateSize?.bytePrice ?? 0n;
  const cost = forecast?.result_code === 0 ? forecast.cost : null;
  const growth =
    cost === null && bytePrice > 0n ? `, plus ${bytePrice} u${tokenName()} for each byte of new state` : '';
  const exceedsFee = cost !== null && cost.total !== cost.fee;
  if (!isReviewed && !exceedsFee && growth === '') return;
  const now = exceedsFee ? `the cost is ${formatCost(cost)}` : `the fee is ${formatTokens(fee)}${growth}`;
  const serviceFee = mayAddService(message) && (await chain.params()).get('add_service_fee');
  const beside = serviceFee ? `, apart from ${formatTokens(serviceFee)} if the service is new` : '';
  note(maxFee === undefined ? now : `${now}; the transaction allows at most ${formatTokens(maxFee)}${beside}`);
}

/** Its price is the only cost that a maximum fee does not limit. */
export function mayAddService(message: Message): boolean {
  return messagesRunBy(message).some(({ type }) => type === 'utility.MessageService');
}
