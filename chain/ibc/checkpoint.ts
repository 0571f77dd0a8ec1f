import { create, fromBinary, toBinary } from '@bufbuild/protobuf';
import { BinaryReader } from '@bufbuild/protobuf/wire';
import { blockHash, type Header } from '../blocks/block.ts';
import type { ValidatorSet } from '../consensus/validators.ts';
import { compareBytes, toHex } from '../encoding/hex.ts';
import { readCanonical } from '../encoding/wire-reader.ts';
import {
  BlockIDFlag,
  type Header as CometHeader,
  HeaderSchema as CometHeaderSchema,
  type Validator as CometValidator,
  type Commit,
  SignedHeaderSchema,
  ValidatorSchema,
  ValidatorSetSchema,
} from '../gen/ibc/cometbft_pb.ts';
import { checkpointSignBytes, type VoteContent } from './checkpoint-vote.ts';
import { BLOCK_PROTOCOL, cometHeaderHash, cometValidatorsHash } from './tendermint/hashes.ts';
import { fromNs, NS_PER_MS } from './tendermint/time.ts';
import { POWER_LIMIT } from './tendermint/verify-header.ts';

/**
 * A checkpoint is a decided block, restated as a CometBFT header. Validators sign it, so that the stock 07-tendermint
 * client of another chain can follow this one. See docs/protocol/checkpoints.md.
 */

/** Go's zero time, which CometBFT requires in an absent vote. */
export const ZERO_TIME = { seconds: -62_135_596_800n };

/** A validator set in CometBFT's form. */
export interface CheckpointSet {
  /** By falling power, then by address. */
  readonly members: readonly CometValidator[];
  readonly byAddress: ReadonlyMap<string, CometValidator>;
  readonly totalPower: bigint;
  readonly hash: Uint8Array;
}

export interface Checkpoint {
  readonly header: CometHeader;
  /** What each vote for it states. */
  readonly content: VoteContent;
  /** The bytes that each validator signs. */
  readonly signBytes: Uint8Array;
  readonly validators: CheckpointSet;
  readonly nextValidators: CheckpointSet;
}

/** One set usually serves many heights. */
const converted = new WeakMap<ValidatorSet, CheckpointSet>();

/** Scales the powers down to CometBFT's limit, and leaves out the validators that are left without power. */
export function checkpointSet(set: ValidatorSet): CheckpointSet {
  const known = converted.get(set);
  if (known !== undefined) return known;
  const totalAt = (shift: bigint): bigint => set.list.reduce((sum, { power }) => sum + (power >> shift), 0n);
  let shift = 0n;
  while (totalAt(shift) >= POWER_LIMIT) shift++;
  const members = set.list
    .map(({ address, publicKey, power }) =>
      create(ValidatorSchema, { address, pubKey: { ed25519: publicKey }, votingPower: power >> shift }),
    )
    .filter(({ votingPower }) => votingPower > 0n)
    .sort((a, b) => Number(b.votingPower - a.votingPower) || compareBytes(a.address, b.address));
  const result = indexed(members);
  converted.set(set, result);
  return result;
}

function indexed(members: readonly CometValidator[]): CheckpointSet {
  return {
    members,
    byAddress: new Map(members.map((member) => [toHex(member.address), member])),
    totalPower: members.reduce((sum, { votingPower }) => sum + votingPower, 0n),
    hash: cometValidatorsHash(members),
  };
}

/** CometBFT's ValidatorSet, as a client update needs it. */
export function encodeCheckpointSet({ members, totalPower }: CheckpointSet): Uint8Array {
  const set = { validators: [...members], proposer: members[0], totalVotingPower: totalPower };
  return toBinary(ValidatorSetSchema, create(ValidatorSetSchema, set));
}

/** Only for bytes that `encodeCheckpointSet` made. */
export function decodeCheckpointSet(bytes: Uint8Array): CheckpointSet {
  return indexed(fromBinary(ValidatorSetSchema, bytes).validators);
}

/** The checkpoint of a decided header, given the validators of its height and of the next. */
export function checkpointOf(block: Header, validators: CheckpointSet, nextValidators: CheckpointSet): Checkpoint {
  const { networkId, height, proposerAddress } = block;
  const hash = blockHash(block);
  const time = fromNs(block.timestamp_ms * NS_PER_MS);
  const header = create(CometHeaderSchema, {
    version: { block: BLOCK_PROTOCOL },
    chainId: networkId,
    height,
    time,
    lastBlockId: { partSetHeader: {} },
    dataHash: hash,
    validatorsHash: validators.hash,
    nextValidatorsHash: nextValidators.hash,
    appHash: block.stateHash,
    proposerAddress,
  });
  const content = { height, round: 0, headerHash: cometHeaderHash(header), partCount: 1, partsHash: hash, ...time };
  return { header, content, signBytes: checkpointSignBytes(networkId, content), validators, nextValidators };
}

/** True if these members hold more than two thirds of the set's power. @param signers hex addresses, each once */
export function isCheckpointQuorum({ byAddress, totalPower }: CheckpointSet, signers: Iterable<string>): boolean {
  let power = 0n;
  for (const address of signers) power += byAddress.get(address)?.votingPower ?? 0n;
  return 3n * power > 2n * totalPower;
}

/** CometBFT's SignedHeader. @param signatures by hex address */
export function encodeSignedHeader(
  { header, content, validators }: Checkpoint,
  signatures: ReadonlyMap<string, Uint8Array>,
): Uint8Array {
  const votes = validators.members.map(({ address }) => {
    const signature = signatures.get(toHex(address));
    if (signature === undefined) return { blockIdFlag: BlockIDFlag.BLOCK_ID_FLAG_ABSENT, timestamp: ZERO_TIME };
    const blockIdFlag = BlockIDFlag.BLOCK_ID_FLAG_COMMIT;
    return { blockIdFlag, validatorAddress: address, timestamp: header.time, signature };
  });
  const blockId = { hash: content.headerHash, partSetHeader: { total: content.partCount, hash: content.partsHash } };
  const commit = { height: content.height, blockId, signatures: votes };
  return toBinary(SignedHeaderSchema, create(SignedHeaderSchema, { header, commit }));
}

/** The first field of bytes that `encodeSignedHeader` made. Unlike the commit, the fast reader can decode it. */
export function headerOfSigned(bytes: Uint8Array): CometHeader {
  const reader = new BinaryReader(bytes);
  reader.tag();
  const header = reader.bytes();
  return readCanonical(CometHeaderSchema, header) ?? fromBinary(CometHeaderSchema, header);
}

/** Only for bytes that `encodeSignedHeader` made. */
export function decodeSignedHeader(bytes: Uint8Array): { header: CometHeader; commit: Commit } {
  const { header, commit } = fromBinary(SignedHeaderSchema, bytes);
  return { header: header!, commit: commit! };
}
