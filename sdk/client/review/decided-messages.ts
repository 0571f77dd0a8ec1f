import { carriedBy } from '#chain/transactions/message-codecs.ts';
import type { Message } from '#chain/transactions/messages.ts';

/**
 * A message, and those inside it that its signer decides on, in their order. A revocation prevents its message, and the
 * stake has already decided on those of a referendum that is executed.
 */
export function messagesDecidedBy(message: Message): Message[] {
  const isClosed = message.type === 'utility.MessageGroupRevoke' || message.type === 'utility.MessageReferendumExecute';
  return isClosed ? [message] : [message, ...carriedBy(message).flatMap(messagesDecidedBy)];
}
