import { toHex } from '#chain/encoding/hex.ts';
import { canFreeState, growthOf, messagesRunBy } from '#chain/transactions/message-codecs.ts';
import { needsIbc } from '#chain/transactions/message-kinds.ts';
import type { Message } from '#chain/transactions/messages.ts';
import type { Accounts } from '../balances.ts';

/** What a message's bytes tell about the state that it adds. */

/** The new accounts that a transfer or a batch is certain to pay for. */
export function countNewAccounts(message: Message, accounts: Pick<Accounts, 'exists'>): bigint {
  const messages = message.type === 'utility.MessageBatch' ? message.messages : [message];
  if (messages.some(canFreeState)) return 0n;
  const recipients = messages.flatMap((one) => (one.type === 'utility.MessageSend' ? toHex(one.to) : []));
  return BigInt(new Set(recipients.filter((address) => !accounts.exists(address))).size);
}

/** A transfer's recipient is read with its sender. IBC messages verify proofs, which admission cannot afford. */
export function needsGrowthForecast(message: Message): boolean {
  const messages = messagesRunBy(message);
  if (message.type === 'utility.MessageSend' || messages.some(needsIbc)) return false;
  return messages.some((one) => growthOf(one) !== 'none');
}
