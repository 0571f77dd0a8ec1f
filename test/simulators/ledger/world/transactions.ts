import {
  type PreparedTransaction,
  prepareTransaction,
} from '#actors/pocket/utility/core/ledger/prepared-transaction.ts';
import { NETWORK, type TestKey } from '#actors/pocket/utility/testing/fixtures.ts';
import { MESSAGE_VOTE, STEP_COMMIT } from '#chain/consensus/consensus.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { HASH_BYTES, SIGNATURE_BYTES } from '#chain/encoding/sizes.ts';
import type { VoteContent } from '#chain/ibc/checkpoint-vote.ts';
import type { Statement } from '#chain/transactions/evidence.ts';
import { signerOf } from '#chain/transactions/message-codecs.ts';
import type { Message } from '#chain/transactions/messages.ts';
import {
  encodeTransaction,
  evidenceTransaction,
  falseCheckpointTransaction,
  signTransaction,
} from '#chain/transactions/transaction.ts';
import { KEYS } from './cast.ts';

/** A node verifies the signatures of transactions and votes before the ledger runs, so blank ones do for the ledger. */
export const BLANK = new Uint8Array(SIGNATURE_BYTES);

type Branch = 'decided' | 'abandoned';

/** Encodes and decodes a message as a transaction of the key that it names. */
export function transactionOf(
  message: Message,
  nonce: string,
  validUntilHeight: bigint,
  maxEvidenceAge: bigint,
  isSigned = false,
): PreparedTransaction {
  if (message.type === 'utility.MessageDoubleSign') {
    return prepareTransaction(evidenceTransaction(message, NETWORK, maxEvidenceAge));
  }
  if (message.type === 'utility.MessageFalseCheckpoint') {
    return prepareTransaction(falseCheckpointTransaction(message.vote, NETWORK, validUntilHeight));
  }
  const { publicKey, seed } = KEYS.get(toHex(signerOf(message)!))!;
  const unsigned = { message, nonce, networkId: NETWORK, validUntilHeight };
  return prepareTransaction(
    isSigned ? signTransaction(unsigned, seed).bytes : encodeTransaction({ ...unsigned, publicKey, signature: BLANK }),
  );
}

export function doubleSignOf({ address }: TestKey, height: bigint): Message {
  const vote = (block: number): Statement => ({
    type: MESSAGE_VOTE,
    height,
    round: 0,
    step: STEP_COMMIT,
    blockHash: new Uint8Array(HASH_BYTES).fill(block),
    justifyHash: new Uint8Array(),
    signature: BLANK,
  });
  return { type: 'utility.MessageDoubleSign', address, first: vote(1), second: vote(2) };
}

export function checkpointAt(height: bigint, branch: Branch): VoteContent {
  const hash = new Uint8Array(HASH_BYTES).fill(branch === 'decided' ? 1 : 2);
  return { height, round: 0, headerHash: hash, partCount: 1, partsHash: hash, seconds: height, nanos: 0 };
}

/** Reports a validator's vote for a checkpoint as false. */
export function accusationOf({ address }: TestKey, height: bigint, branch: Branch): Message {
  return {
    type: 'utility.MessageFalseCheckpoint',
    vote: { ...checkpointAt(height, branch), address, signature: BLANK },
  };
}
