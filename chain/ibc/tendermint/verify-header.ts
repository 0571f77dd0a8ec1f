import { create } from '@bufbuild/protobuf';
import { CodedError } from '#runtime/errors.ts';
import { verifyAll } from '#wasm/ed25519/ed25519.ts';
import { MAX_VALIDATORS } from '../../consensus/validators.ts';
import { equalBytes, toHex } from '../../encoding/hex.ts';
import { HASH_BYTES, PUBLIC_KEY_BYTES } from '../../encoding/sizes.ts';
import {
  BlockIDFlag,
  type Header as CometHeader,
  type Commit,
  type CommitSig,
  type ValidatorSet,
} from '../../gen/ibc/cometbft_pb.ts';
import {
  type ClientState,
  type ConsensusState,
  ConsensusStateSchema,
  type Header,
} from '../../gen/ibc/tendermint_pb.ts';
import { isExpired } from './client-state.ts';
import { BLOCK_PROTOCOL, cometHeaderHash, cometValidatorsHash, cometVoteBytes } from './hashes.ts';
import { isPositiveTime, toNs } from './time.ts';

/** CometBFT keeps the total voting power below this. */
export const POWER_LIMIT = 2n ** 60n;

/** Validators are matched by key, because no hash covers their addresses. */
interface Voter {
  readonly publicKey: Uint8Array;
  readonly power: bigint;
}

/**
 * Verifies a client update by the rules of CometBFT's light client. The cheap checks come first.
 * @param trusted the client's consensus state at `update.trustedHeight`
 * @returns the consensus state of the new header
 * @throws IBC_CLIENT_EXPIRED, IBC_HEADER_INVALID, IBC_NOT_ENOUGH_TRUST
 */
export function verifyUpdate(
  client: ClientState,
  trusted: ConsensusState,
  update: Header,
  nowNs: bigint,
): ConsensusState {
  if (isExpired(client, trusted, nowNs)) {
    throw new CodedError('IBC_CLIENT_EXPIRED', 'The trusted state is older than the trusting period.');
  }
  const { header, commit } = update.signedHeader ?? {};
  const trustedHeight = update.trustedHeight?.revisionHeight;
  check(header !== undefined && commit !== undefined && trustedHeight !== undefined, 'a part is missing');
  check(header.version?.block === BLOCK_PROTOCOL, `its block protocol is not ${BLOCK_PROTOCOL}`);
  check(header.chainId === client.chainId, 'it belongs to another chain');
  check(header.height > trustedHeight, 'its height is not above the trusted one');
  check(
    isPositiveTime(header.time) && toNs(header.time) > toNs(trusted.timestamp),
    'it is not newer than the trusted one',
  );
  check(toNs(header.time) < nowNs + toNs(client.maxClockDrift), 'its time is in the future');
  check(
    header.appHash.length <= HASH_BYTES && header.nextValidatorsHash.length === HASH_BYTES,
    'a hash has the wrong length',
  );

  const trustedVoters = votersOf(update.trustedValidators, trusted.nextValidatorsHash, 'trusted validator set');
  const voters = votersOf(update.validatorSet, header.validatorsHash, 'validator set');
  const signers = signersOf(commit, header, voters);
  check(3n * totalPower(signers) > 2n * totalPower(voters), 'at most two thirds of the voting power signed it');
  if (header.height === trustedHeight + 1n) {
    check(equalBytes(header.validatorsHash, trusted.nextValidatorsHash), 'the trusted header names other validators');
  } else {
    requireTrust(client, trustedVoters, signers);
  }

  const votes = signers.map(({ publicKey, vote }) => ({
    publicKey,
    message: cometVoteBytes(header.chainId, commit, vote.timestamp),
    signature: vote.signature,
  }));
  check(verifyAll(votes), 'a signature is invalid');
  return consensusStateOf(header);
}

/** What a client keeps of a header. */
export function consensusStateOf({ time, appHash, nextValidatorsHash }: CometHeader): ConsensusState {
  return create(ConsensusStateSchema, { timestamp: time, root: { hash: appHash }, nextValidatorsHash });
}

function votersOf(set: ValidatorSet | undefined, hash: Uint8Array, name: string): Voter[] {
  const validators = set?.validators ?? [];
  check(
    validators.length > 0 && validators.length <= MAX_VALIDATORS,
    `the ${name} has not 1 to ${MAX_VALIDATORS} members`,
  );
  const voters = validators.map(({ pubKey, votingPower }) => {
    check(pubKey?.ed25519.length === PUBLIC_KEY_BYTES, `the ${name} has a key that is not Ed25519`);
    check(votingPower > 0n, `the ${name} has a member without power`);
    return { publicKey: pubKey.ed25519, power: votingPower };
  });
  check(keysOf(voters).size === voters.length, `the ${name} has a key twice`);
  check(totalPower(voters) < POWER_LIMIT, `the ${name} has too much power`);
  check(equalBytes(cometValidatorsHash(validators), hash), `the ${name} does not match its hash`);
  return voters;
}

/** The voters whose entry in the commit is a vote for this header. Their signatures are not verified yet. */
function signersOf(commit: Commit, header: CometHeader, voters: readonly Voter[]): (Voter & { vote: CommitSig })[] {
  const isForHeader = commit.blockId !== undefined && equalBytes(commit.blockId.hash, cometHeaderHash(header));
  check(isForHeader && commit.height === header.height, 'its commit is for another header');
  // Every vote repeats the block ID, so an oversized one would multiply the bytes to hash.
  check((commit.blockId?.partSetHeader?.hash.length ?? 0) <= HASH_BYTES, 'a hash has the wrong length');
  check(commit.signatures.length === voters.length, 'its commit has not one entry for each validator');
  return commit.signatures.flatMap((vote, i) =>
    vote.blockIdFlag === BlockIDFlag.BLOCK_ID_FLAG_COMMIT ? [{ ...voters[i]!, vote }] : [],
  );
}

/** A header may skip heights if enough of the trusted validators signed it. */
function requireTrust(client: ClientState, trustedVoters: readonly Voter[], signers: readonly Voter[]): void {
  const signerKeys = keysOf(signers);
  const signed = totalPower(trustedVoters.filter(({ publicKey }) => signerKeys.has(toHex(publicKey))));
  const { numerator, denominator } = client.trustLevel!;
  if (signed * denominator > totalPower(trustedVoters) * numerator) return;
  throw new CodedError(
    'IBC_NOT_ENOUGH_TRUST',
    `At most ${numerator}/${denominator} of the trusted voting power signed the header. Update to an earlier height first.`,
  );
}

function keysOf(voters: readonly Voter[]): Set<string> {
  return new Set(voters.map(({ publicKey }) => toHex(publicKey)));
}

function totalPower(voters: readonly Voter[]): bigint {
  return voters.reduce((sum, { power }) => sum + power, 0n);
}

function check(ok: boolean, reason: string): asserts ok {
  if (!ok) throw new CodedError('IBC_HEADER_INVALID', `The header is invalid: ${reason}.`);
}
