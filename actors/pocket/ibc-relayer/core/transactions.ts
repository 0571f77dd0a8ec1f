import { type IbcMessage, packIbcMessage } from '../../chain/ibc/messages.ts';
import type { TransactionLimits } from './chain.ts';

/** A message's type URL, framing and signer. */
const OVERHEAD_BYTES = 160;

/** Splits messages into transactions within the limits, in order. One that is too large by itself stays alone. */
export function splitIntoTransactions<T extends { readonly message: IbcMessage }>(
  items: readonly T[],
  { maxMessages, maxBytes }: TransactionLimits,
): T[][] {
  const transactions: T[][] = [];
  let roomBytes = 0;
  for (const item of items) {
    const bytes = packIbcMessage(item.message).value.length + OVERHEAD_BYTES;
    if (bytes > roomBytes || transactions.at(-1)!.length === maxMessages) {
      transactions.push([]);
      roomBytes = maxBytes;
    }
    transactions.at(-1)!.push(item);
    roomBytes -= bytes;
  }
  return transactions;
}
