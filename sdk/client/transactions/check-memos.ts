import { messagesRunBy } from '#chain/transactions/message-codecs.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { containsMnemonic } from '#keys/mnemonic.ts';
import { CodedError } from '#runtime/errors.ts';

/** People mistake "memo" for "mnemonic". An IBC transfer has a memo of its own. @throws TX_MEMO_INVALID */
export function checkMemos(message: Message, memo = ''): void {
  const ofTransfers = messagesRunBy(message).flatMap((one) => (one.type === 'utility.MessageTransfer' ? one.memo : []));
  if (![memo, ...ofTransfers].some(containsMnemonic)) return;
  const text = 'The memo looks like a mnemonic. A memo is public, so anyone could take the funds. Remove those words.';
  throw new CodedError('TX_MEMO_INVALID', text);
}
