/** The bytes that CometBFT hashes and signs. Go writes some nested messages even if they are empty, and so do we. */
import { BinaryWriter } from '@bufbuild/protobuf/wire';
import { BytesValueSchema, Int64ValueSchema, StringValueSchema, TimestampSchema } from '@bufbuild/protobuf/wkt';
import { encodeCanonical } from '../../encoding/canonical.ts';
import { merkleRoot } from '../../encoding/merkle.ts';
import {
  type BlockID,
  BlockIDSchema,
  CanonicalVoteSchema,
  type Commit,
  ConsensusVersionSchema,
  type Header,
  SimpleValidatorSchema,
  type Validator,
} from '../../gen/ibc/cometbft_pb.ts';
import type { ProtoTime } from './time.ts';

/** The only block protocol version, since Tendermint 0.34. */
export const BLOCK_PROTOCOL = 11n;
/** CometBFT's message type of the votes in a commit. */
const PRECOMMIT = 2;

/** Covers the keys and powers in this order, but not the addresses. */
export function cometValidatorsHash(validators: readonly Validator[]): Uint8Array {
  return merkleRoot(
    validators.map(({ pubKey, votingPower }) => encodeCanonical(SimpleValidatorSchema, { pubKey, votingPower })),
  );
}

export function cometHeaderHash(header: Header): Uint8Array {
  const hashes = [
    header.lastCommitHash,
    header.dataHash,
    header.validatorsHash,
    header.nextValidatorsHash,
    header.consensusHash,
    header.appHash,
    header.lastResultsHash,
    header.evidenceHash,
    header.proposerAddress,
  ];
  return merkleRoot([
    encodeCanonical(ConsensusVersionSchema, header.version ?? {}),
    encodeCanonical(StringValueSchema, { value: header.chainId }),
    encodeCanonical(Int64ValueSchema, { value: header.height }),
    encodeCanonical(TimestampSchema, header.time ?? {}),
    encodeCanonical(BlockIDSchema, withParts(header.lastBlockId)),
    ...hashes.map((value) => encodeCanonical(BytesValueSchema, { value })),
  ]);
}

/** What a validator signs for a commit. Each vote has its own time. */
export function cometVoteBytes(
  chainId: string,
  { height, round, blockId }: Pick<Commit, 'height' | 'round' | 'blockId'>,
  timestamp: ProtoTime | undefined,
): Uint8Array {
  const vote = encodeCanonical(CanonicalVoteSchema, {
    type: PRECOMMIT,
    height,
    round: BigInt(round),
    blockId: withParts(blockId),
    timestamp: timestamp ?? {},
    chainId,
  });
  return new BinaryWriter().bytes(vote).finish();
}

function withParts(id: BlockID | undefined) {
  return { hash: id?.hash, partSetHeader: id?.partSetHeader ?? {} };
}
