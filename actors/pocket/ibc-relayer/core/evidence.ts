/** Turns a forged client update into a report. The forger may have arranged its bytes to hide the signers. */
import { create } from '@bufbuild/protobuf';
import { MAX_VALIDATORS } from '#chain/consensus/validators.ts';
import { addressOf } from '#chain/encoding/address.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { PUBLIC_KEY_BYTES } from '#chain/encoding/sizes.ts';
import {
  type Commit,
  type CommitSig,
  CommitSigSchema,
  type SignedHeader,
  SignedHeaderSchema,
  type Validator,
} from '#chain/gen/ibc/cometbft_pb.ts';
import type { Header as ClientUpdate } from '#chain/gen/ibc/tendermint_pb.ts';
import { ZERO_TIME } from '#chain/ibc/checkpoint.ts';
import { findVoteProblem, verifyCheckpointVote, votesOfCommit } from '#chain/ibc/checkpoint-vote.ts';

/**
 * Keeps only the chain ID and the valid signatures, each under its signer's real address, so padding cannot make the
 * report too large. Trusted validators come first. Returns null if no signature is valid.
 */
export function reduceToEvidence({ signedHeader, validatorSet, trustedValidators }: ClientUpdate): SignedHeader | null {
  const { header, commit } = signedHeader ?? {};
  if (header === undefined || commit === undefined) return null;
  const trusted = trustedValidators?.validators ?? [];
  const trustedByAddress = new Map(trusted.map((validator) => [toHex(validator.address), validator]));
  const votes = new Map<string, CommitSig>();
  for (const [index, entry] of commit.signatures.entries()) {
    // CometBFT finds a trusted signer by the entry's address. The new set is matched by position.
    const candidates = [trustedByAddress.get(toHex(entry.validatorAddress)), validatorSet?.validators[index]];
    const vote = attribute(header.chainId, commit, entry, candidates);
    if (vote !== null) votes.set(toHex(vote.validatorAddress), vote);
  }
  if (votes.size === 0) return null;
  const trustedAddresses = trusted.map(({ pubKey }) => toHex(addressOf(pubKey?.ed25519 ?? new Uint8Array())));
  const signatures = [...new Set([...trustedAddresses, ...votes.keys()])].flatMap((one) => votes.get(one) ?? []);
  return create(SignedHeaderSchema, {
    header: { chainId: header.chainId, height: header.height },
    commit: { ...commit, signatures: signatures.slice(0, MAX_VALIDATORS) },
  });
}

/** The entry with the address of the candidate that signed it, and with the time that was signed. */
function attribute(
  chainId: string,
  commit: Commit,
  entry: CommitSig,
  candidates: readonly (Validator | undefined)[],
): CommitSig | null {
  // Potoroo reads a missing time as 1970, and Go as the year 1.
  const times = entry.timestamp === undefined ? [{}, ZERO_TIME] : [entry.timestamp];
  const { blockIdFlag, signature } = entry;
  for (const candidate of candidates) {
    const key = candidate?.pubKey?.ed25519;
    if (key?.length !== PUBLIC_KEY_BYTES) continue;
    for (const timestamp of times) {
      const signed = create(CommitSigSchema, { blockIdFlag, validatorAddress: addressOf(key), timestamp, signature });
      const [vote] = votesOfCommit({ ...commit, signatures: [signed] });
      if (vote && findVoteProblem(vote) === null && verifyCheckpointVote(vote, key, chainId)) return signed;
    }
  }
  return null;
}
