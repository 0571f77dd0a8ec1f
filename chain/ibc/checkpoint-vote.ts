import { create } from '@bufbuild/protobuf';
import { verify } from '#wasm/ed25519/ed25519.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import { ADDRESS_BYTES } from '../encoding/address.ts';
import { decodeCanonical, defineFormat, encodeCanonical, ensure } from '../encoding/canonical.ts';
import { HASH_BYTES, SIGNATURE_BYTES } from '../encoding/sizes.ts';
import { CheckpointVoteSchema, type CheckpointVote as WireVote } from '../gen/consensus_pb.ts';
import { BlockIDFlag, BlockIDSchema, type Commit } from '../gen/ibc/cometbft_pb.ts';
import { cometVoteBytes } from './tendermint/hashes.ts';
import type { CheckpointVote, VoteContent } from './vote-types.ts';

export type { CheckpointVote, VoteContent };

/** The fields of a vote take at most 220 bytes. */
export const MAX_CHECKPOINT_VOTE_BYTES = 256;
/**
 * The state keeps this much of the hash of each true checkpoint. A false one with the same digest would escape
 * slashing. Even the proposer would need about 2^64 hashes within the time of one block to find such a pair.
 */
export const CHECKPOINT_DIGEST_BYTES = 16;
/** CometBFT's heights are signed. */
const MAX_HEIGHT = 2n ** 63n - 1n;

const VOTE = defineFormat(CheckpointVoteSchema, 'checkpoint vote', 'CHECKPOINT', MAX_CHECKPOINT_VOTE_BYTES);

export function encodeCheckpointVote(vote: CheckpointVote): Uint8Array {
  return encodeCanonical(CheckpointVoteSchema, vote);
}

/** Does not verify the signature. @throws CHECKPOINT_* */
export function decodeCheckpointVote(bytes: Uint8Array): CheckpointVote {
  const vote = readCheckpointVote(decodeCanonical(VOTE, bytes));
  const problem = findVoteProblem(vote);
  ensure(problem === null, 'CHECKPOINT', 'vote', problem ?? '');
  return vote;
}

export function readCheckpointVote({ $typeName: _, $unknown: __, ...vote }: WireVote): CheckpointVote {
  return vote;
}

/** Describes why no 07-tendermint client could count this vote, or returns null. */
export function findVoteProblem({ height, headerHash, partsHash, address, signature }: CheckpointVote): string | null {
  if (height < 1n || height > MAX_HEIGHT) return 'the height must be from 1 to 2^63 - 1';
  if (headerHash.length !== HASH_BYTES) return 'the header hash must be 32 bytes';
  if (partsHash.length > HASH_BYTES) return 'the hash of the parts has at most 32 bytes';
  if (address.length !== ADDRESS_BYTES) return 'the address of the validator must be 20 bytes';
  return signature.length === SIGNATURE_BYTES ? null : 'a signature must be 64 bytes';
}

/**
 * What a validator signs. No other signed message can equal it: it begins with a length of at least 50 and, after it,
 * the bytes 08 02. Transactions, consensus messages and stream certificates begin with 0a, and relay batches with text.
 */
export function checkpointSignBytes(networkId: string, content: VoteContent): Uint8Array {
  const { height, round, headerHash, partCount, partsHash, seconds, nanos } = content;
  const blockId = create(BlockIDSchema, { hash: headerHash, partSetHeader: { total: partCount, hash: partsHash } });
  return cometVoteBytes(networkId, { height, round, blockId }, { seconds, nanos });
}

export function checkpointDigest(signBytes: Uint8Array): Uint8Array {
  return sha256(signBytes).slice(0, CHECKPOINT_DIGEST_BYTES);
}

/** True if this key signed the vote for this network. */
export function verifyCheckpointVote(vote: CheckpointVote, publicKey: Uint8Array, networkId: string): boolean {
  return verify(publicKey, checkpointSignBytes(networkId, vote), vote.signature);
}

/**
 * The votes of a commit for its block. They are not checked.
 * @param addresses of the commit's validators in order. They replace those in the commit, which no signature covers.
 */
export function votesOfCommit(commit: Commit, addresses: readonly Uint8Array[] = []): CheckpointVote[] {
  const { height, round, blockId } = commit;
  const headerHash = blockId?.hash ?? new Uint8Array();
  const { total: partCount = 0, hash: partsHash = new Uint8Array() } = blockId?.partSetHeader ?? {};
  return commit.signatures.flatMap(({ blockIdFlag, validatorAddress, timestamp, signature }, index) => {
    if (blockIdFlag !== BlockIDFlag.BLOCK_ID_FLAG_COMMIT) return [];
    const { seconds = 0n, nanos = 0 } = timestamp ?? {};
    const address = addresses[index] ?? validatorAddress;
    return [{ height, round, headerHash, partCount, partsHash, seconds, nanos, address, signature }];
  });
}
