import { fromBinary } from '@bufbuild/protobuf';
import * as z from 'zod';
import { CodedError } from '../../../../../runtime/errors.ts';
import { MAX_VALIDATORS } from '../../../chain/consensus/validators.ts';
import { addressOf } from '../../../chain/encoding/address.ts';
import { equalBytes, fromHex, normalizeHex, toHex } from '../../../chain/encoding/hex.ts';
import { SignedHeaderSchema, ValidatorSetSchema } from '../../../chain/gen/ibc/cometbft_pb.ts';
import { decodeCheckpointSet, decodeSignedHeader } from '../../../chain/ibc/checkpoint.ts';
import { type CheckpointVote, findVoteProblem, votesOfCommit } from '../../../chain/ibc/checkpoint-vote.ts';
import { NS_PER_MS, toNs } from '../../../chain/ibc/tendermint/time.ts';
import { hex, integer } from '../responses.ts';

/** The signed header or the set of MAX_VALIDATORS has about 110,000 bytes. */
const MAX_PROTOBUF_BYTES = 262_144;

const protobuf = (what: string) =>
  z
    .string()
    .max(2 + 2 * MAX_PROTOBUF_BYTES)
    .regex(/^(?:0[xX])?[0-9a-fA-F]+$/, 'must be hex')
    .overwrite(normalizeHex)
    .refine((text) => text.length % 2 === 0, 'must be hex with an even number of digits')
    .describe(`${what} Hex.`);

const heightField = (min: number) => z.int().min(min).transform(BigInt);

export const checkpointRequest = z.strictObject({
  height: heightField(0)
    .prefault(0)
    .meta({ type: 'integer', format: 'int64', minimum: 0, description: '0 means the newest complete checkpoint.' }),
});

export const validatorsRequest = z.strictObject({
  height: heightField(1).meta({
    type: 'integer',
    format: 'int64',
    minimum: 1,
    description: 'At most the next height.',
  }),
});

export const evidenceRequest = z.strictObject({
  signed_header: protobuf('A false tendermint.types.SignedHeader with the chain ID of this network.'),
  validator_set: protobuf(
    "The header's tendermint.types.ValidatorSet. Its keys identify the signers if the commit has wrong addresses.",
  ).optional(),
});

export const checkpointResponse = z.strictObject({
  height: integer('Height of the block.'),
  chain_id: z.string().describe('The network ID.'),
  time: z.string().describe('Time of the block, ISO 8601.'),
  block_hash: hex('Hash of the block.'),
  app_hash: hex('The state hash after the block.'),
  header_hash: hex('Hash of the CometBFT header.'),
  validators_hash: hex("CometBFT's hash of the validators of this height."),
  next_validators_hash: hex("CometBFT's hash of the validators of the next height."),
  signed_header: hex('tendermint.types.SignedHeader, in protobuf.'),
});

export const validatorsResponse = z.strictObject({
  height: integer('The requested height.'),
  hash: hex("CometBFT's hash of the set."),
  validator_set: hex('tendermint.types.ValidatorSet, in protobuf.'),
  validators: z
    .array(
      z.strictObject({
        address: hex('20 bytes.'),
        public_key: hex('Ed25519, 32 bytes.'),
        voting_power: z.string().describe("Scaled down to CometBFT's limit. Base 10."),
      }),
    )
    .describe('By falling power, then by address.'),
});

export const evidenceResponse = z.strictObject({
  height: integer('The height that the signatures name.'),
  results: z
    .array(
      z.strictObject({
        address: hex('The accused validator.'),
        hash: hex('Hash of the evidence transaction.'),
        code: z.int().describe('0 if the mempool accepted it. Otherwise a result code, see errors.md.'),
        message: z.string().describe('Why it was refused. Empty for code 0.'),
      }),
    )
    .describe('One for each vote in the commit; two if the commit and the validator set name different signers.'),
});

export function checkpointJson(signedHeader: Uint8Array): z.infer<typeof checkpointResponse> {
  const { header, commit } = decodeSignedHeader(signedHeader);
  return {
    height: header.height,
    chain_id: header.chainId,
    time: new Date(Number(toNs(header.time) / NS_PER_MS)).toISOString(),
    block_hash: toHex(header.dataHash),
    app_hash: toHex(header.appHash),
    header_hash: toHex(commit.blockId!.hash),
    validators_hash: toHex(header.validatorsHash),
    next_validators_hash: toHex(header.nextValidatorsHash),
    signed_header: toHex(signedHeader),
  };
}

/** @param height 0 if the newest one was requested */
export function missingCheckpoint(height: bigint): CodedError {
  const what = height > 0n ? `complete checkpoint of height ${height}` : 'complete checkpoint';
  const message = `This node has no ${what}. If the feature ibc is on and the block is committed, retry in a few seconds.`;
  return new CodedError('CHECKPOINT_NOT_FOUND', message, { height });
}

export function validatorsJson(height: bigint, set: Uint8Array): z.infer<typeof validatorsResponse> {
  const { members, hash } = decodeCheckpointSet(set);
  const validators = members.map(({ address, pubKey, votingPower }) => ({
    address: toHex(address),
    public_key: toHex(pubKey!.ed25519),
    voting_power: String(votingPower),
  }));
  return { height, hash: toHex(hash), validator_set: toHex(set), validators };
}

/** The well-formed votes of a submitted header, at least one. The ledger decides whether they are false. @throws INVALID_REQUEST */
export function accusedVotes(request: z.infer<typeof evidenceRequest>, networkId: string): CheckpointVote[] {
  const { header, commit } = parse('signed_header', () =>
    fromBinary(SignedHeaderSchema, fromHex(request.signed_header)),
  );
  const set = parse('validator_set', () => fromBinary(ValidatorSetSchema, fromHex(request.validator_set ?? '')));
  if (header?.chainId !== networkId) throw invalid(`signed_header: its chain ID must be ${networkId}`);
  if (commit === undefined || Math.max(commit.signatures.length, set.validators.length) > MAX_VALIDATORS) {
    throw invalid(`signed_header: must have a commit of at most ${MAX_VALIDATORS} validators`);
  }
  const addresses = set.validators.map(({ pubKey }) => addressOf(pubKey?.ed25519 ?? new Uint8Array()));
  const byAddress = votesOfCommit(commit);
  // Clients identify a signer by its position or by its address, and a forger can make the two differ.
  const byPosition = votesOfCommit(commit, addresses).filter(
    ({ address }, index) => !equalBytes(address, byAddress[index]!.address),
  );
  const votes = [...byPosition, ...byAddress].filter((vote) => findVoteProblem(vote) === null);
  if (votes.length === 0) throw invalid('signed_header: its commit has no well-formed vote for a block');
  return votes;
}

function parse<T>(field: string, decode: () => T): T {
  try {
    return decode();
  } catch {
    throw invalid(`${field}: must be protobuf of the documented type`);
  }
}

function invalid(message: string): CodedError {
  return new CodedError('INVALID_REQUEST', message);
}
