import { checkArgument } from '#api/client/errors.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { signerOf } from '#chain/transactions/message-codecs.ts';
import { checkAllPayees } from '#chain/transactions/payees.ts';
import { type Notation, transactionText } from '#chain/transactions/signed-text.ts';
import * as chain from '#chain/transactions/transaction.ts';
import { CodedError } from '#runtime/errors.ts';
import { type Hex, toBytes } from '../arguments.ts';
import { addressOfKey, type Signer } from '../signer.ts';
import { checkMemos } from './check-memos.ts';

export interface SignedTransaction extends chain.Transaction {
  /** The canonical encoding, which is what a node receives. */
  readonly bytes: Uint8Array;
  /** 64 hex digits. */
  readonly hash: string;
}

/** The address that must sign a transaction, as hex. It is empty for evidence. */
export function signerAddress({ message }: Pick<chain.UnsignedTransaction, 'message'>): string {
  return toHex(signerOf(message) ?? new Uint8Array());
}

/**
 * `signTransaction` for a caller that has made its own review.
 * @throws TX_WRONG_KEY, TX_*, and what the signer throws
 */
export async function signReviewed(
  transaction: chain.UnsignedTransaction,
  signer: Signer,
  notation?: Notation,
): Promise<SignedTransaction> {
  const bytes = bytesToSign(transaction, notation);
  checkAllPayees(transaction.message);
  checkMemos(transaction.message, transaction.memo);
  const { publicKey } = signer;
  checkSigner(transaction, addressOfKey(publicKey));
  const signature = toBytes('the signature', await signer.sign(bytes, { kind: 'transaction', transaction }));
  return decodeTransaction(chain.encodeTransaction({ ...transaction, publicKey, signature }));
}

function bytesToSign(transaction: chain.UnsignedTransaction, notation: Notation | undefined): Uint8Array {
  if (!transaction.signsText) return chain.signedBytes(transaction);
  checkArgument(
    Boolean(notation),
    'notation',
    'the result of client.notation(), because the transaction sets signsText',
  );
  return new TextEncoder().encode(transactionText(transaction, notation!));
}

/** @throws TX_WRONG_KEY */
export function checkSigner(transaction: chain.UnsignedTransaction, address: string): void {
  const expected = signerAddress(transaction);
  if (address === expected) return;
  const message = `The transaction must be signed by ${expected || 'nobody'}, but the key belongs to ${address}.`;
  throw new CodedError('TX_WRONG_KEY', message, { expected, address });
}

/** Decodes a signed transaction. It does not verify the signature. @throws ARGUMENT_INVALID, TX_* */
export function decodeTransaction(encoded: Hex): SignedTransaction {
  const bytes = Uint8Array.from(toBytes('the transaction', encoded));
  return { ...chain.decodeTransaction(bytes), bytes, hash: toHex(chain.transactionHash(bytes)) };
}
