import { MAX_TRANSACTION_BYTES } from '#chain/encoding/sizes.ts';
import { readCanonical } from '#chain/encoding/wire-reader.ts';
import { MessageBatchSchema } from '#chain/gen/holder_pb.ts';
import { TransactionSchema } from '#chain/gen/transaction_pb.ts';
import { messageTypes } from '#chain/transactions/message-codecs.ts';

const SELF_FUNDED_TYPES: ReadonlySet<string> = new Set(messageTypes((row) => row.isSelfFunded));

/** True if a transaction can be admitted before the transfers that arrived earlier. It need not be valid. */
export function canOvertakeTransfers(bytes: Uint8Array): boolean {
  const message = bytes.length > MAX_TRANSACTION_BYTES ? undefined : readCanonical(TransactionSchema, bytes)?.msg;
  if (message === undefined) return false;
  const type = message.typeUrl.slice(message.typeUrl.indexOf('/') + 1);
  if (type !== 'utility.MessageBatch') return SELF_FUNDED_TYPES.has(type);
  return (
    readCanonical(MessageBatchSchema, message.value)?.messages.every((one) => SELF_FUNDED_TYPES.has(one.type)) ?? false
  );
}
