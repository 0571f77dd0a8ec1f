import { MAX_TRANSACTION_BYTES } from '../../../chain/encoding/sizes.ts';
import { readCanonical } from '../../../chain/encoding/wire-reader.ts';
import { MessageBatchSchema } from '../../../chain/gen/holder_pb.ts';
import { TransactionSchema } from '../../../chain/gen/transaction_pb.ts';
import type { Message } from '../../../chain/transactions/messages.ts';

/**
 * Frequent messages whose fee and amount the sender's committed balance must cover. Others, such as an EditStake or a
 * group's payment, may spend what a pending transfer brings.
 */
const SELF_FUNDED: ReadonlySet<string> = new Set<Message['type']>([
  'utility.MessageSend',
  'utility.MessageClaim',
  'utility.MessageProof',
  'utility.MessageReport',
  'utility.MessageReportProof',
  'utility.MessageStakeDelegate',
  'utility.MessageStakeUndelegate',
  'utility.MessageStakeRedelegate',
  'utility.MessageStakeWithdraw',
  'utility.MessageReferendumVote',
]);

/** True if a transaction can be admitted before the transfers that arrived earlier. It need not be valid. */
export function canOvertakeTransfers(bytes: Uint8Array): boolean {
  const message = bytes.length > MAX_TRANSACTION_BYTES ? undefined : readCanonical(TransactionSchema, bytes)?.msg;
  if (message === undefined) return false;
  const type = message.typeUrl.slice(message.typeUrl.indexOf('/') + 1);
  if (type !== 'utility.MessageBatch') return SELF_FUNDED.has(type);
  return readCanonical(MessageBatchSchema, message.value)?.messages.every((one) => SELF_FUNDED.has(one.type)) ?? false;
}
