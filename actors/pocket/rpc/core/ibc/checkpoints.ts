import { fromBinary } from '@bufbuild/protobuf';
import type { getCheckpoint, getCheckpointValidators, submitEvidence } from '#api/routes/checkpoints.ts';
import type { ParsedRequestOf } from '#api/routes/route.ts';
import { MAX_VALIDATORS } from '#chain/consensus/validators.ts';
import { addressOf } from '#chain/encoding/address.ts';
import { equalBytes, fromHex, toHex } from '#chain/encoding/hex.ts';
import { SignedHeaderSchema, ValidatorSetSchema } from '#chain/gen/ibc/cometbft_pb.ts';
import { decodeCheckpointSet, decodeSignedHeader } from '#chain/ibc/checkpoint.ts';
import { type CheckpointVote, findVoteProblem, votesOfCommit } from '#chain/ibc/checkpoint-vote.ts';
import { NS_PER_MS, toNs } from '#chain/ibc/tendermint/time.ts';
import { CodedError } from '#runtime/errors.ts';
import type { Reply } from '../json.ts';

export function checkpointJson(signedHeader: Uint8Array): Reply<typeof getCheckpoint> {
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

export function validatorsJson(height: bigint, set: Uint8Array): Reply<typeof getCheckpointValidators> {
  const { members, hash } = decodeCheckpointSet(set);
  const validators = members.map(({ address, pubKey, votingPower }) => ({
    address: toHex(address),
    public_key: toHex(pubKey!.ed25519),
    voting_power: String(votingPower),
  }));
  return { height, hash: toHex(hash), validator_set: toHex(set), validators };
}

/** The well-formed votes of a header, at least one. The ledger decides if they are false. @throws INVALID_REQUEST */
export function accusedVotes(request: ParsedRequestOf<typeof submitEvidence>, networkId: string): CheckpointVote[] {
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
