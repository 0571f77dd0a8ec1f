import { recipientOf, signerOf } from '#chain/transactions/message-codecs.ts';
import { decodeTransaction, replayKey, transactionHash } from '#chain/transactions/transaction.ts';
import type { ReceiptRow } from '../protocol.ts';

/** The fields that a transaction is indexed by: its receipt without the execution result. */
export type IndexEntry = Omit<ReceiptRow, 'code' | 'error'>;

/** @throws CodedError TX_* */
export function indexEntry(bytes: Uint8Array): IndexEntry {
  const transaction = decodeTransaction(bytes);
  const { message, validUntilHeight } = transaction;
  return {
    hash: transactionHash(bytes),
    replayKey: replayKey(transaction),
    validUntilHeight,
    signer: signerOf(message) ?? new Uint8Array(),
    recipient: recipientOf(message),
    messageType: message.type,
  };
}
