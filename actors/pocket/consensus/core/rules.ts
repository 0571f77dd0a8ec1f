import { decodeQc, type QuorumCertificate, verifyQc } from '#chain/consensus/consensus.ts';
import { vrfVerify } from '#chain/consensus/ecvrf.ts';
import { type TimeoutCertificate, verifyTimeoutCertificate } from '#chain/consensus/timeout-certificate.ts';
import { isQuorumOf, type Validator, type ValidatorSet } from '#chain/consensus/validators.ts';
import type { VerifiedVotes } from '#chain/consensus/verified-votes.ts';
import { equalBytes } from '#chain/encoding/hex.ts';

/** A certificate with verified signatures, and its canonical encoding. */
export interface VerifiedQc {
  readonly qc: QuorumCertificate;
  readonly bytes: Uint8Array;
}

/**
 * The rules that safety depends on. They are separate from the code that applies them, so that a test can substitute a
 * Byzantine or known-broken rule and check whether the network forks.
 */
export interface Rules {
  /** Rule V2. A leader builds on the highest prepareQC that a quorum reports. Null means a new block. */
  highest(reported: readonly VerifiedQc[]): VerifiedQc | null;
  /** Rule S2. May this block get a PREPARE vote? `justify` is the proposal's prepareQC of this height, if any. */
  mayPrepare(locked: VerifiedQc | null, blockHash: Uint8Array, justify: VerifiedQc | null): boolean;
  /** Adds a vote to the votes for the same step and block, or a NEWROUND to those of the same view. */
  collect<T extends { readonly address: Uint8Array }>(ballots: readonly T[], ballot: T): T[];
  /** True if these validators are enough to enter a view or to certify a step. */
  isQuorum(validators: ValidatorSet, ballots: Iterable<{ readonly address: Uint8Array }>): boolean;
  /** Verifies a validator's VRF proof. Returns its 64-byte output, or null if the proof is invalid. */
  draw(validator: Validator, input: Uint8Array, proof: Uint8Array): Uint8Array | null;
  /** @throws if the certificate does not prove that a quorum has entered its round */
  verifyTimeout(certificate: TimeoutCertificate, validators: ValidatorSet, networkId: string): void;
  /** @throws if the bytes are not a well-formed certificate */
  decodeQc(bytes: Uint8Array): QuorumCertificate;
  /** @throws if the certificate does not prove that a quorum voted for its block */
  verifyQc(qc: QuorumCertificate, validators: ValidatorSet, networkId: string, known?: VerifiedVotes): void;
}

export const hotpokt: Rules = {
  highest: (reported) =>
    reported.reduce<VerifiedQc | null>((best, one) => (best && best.qc.round >= one.qc.round ? best : one), null),

  // A prepareQC newer than the lock releases it: a quorum prepared that block after this validator locked, so the
  // locked block was not decided. The QC must be for the proposed block. A QC for another block proves nothing.
  mayPrepare: (locked, blockHash, justify) =>
    locked === null ||
    equalBytes(locked.qc.blockHash, blockHash) ||
    (justify !== null && justify.qc.round > locked.qc.round && equalBytes(justify.qc.blockHash, blockHash)),

  collect: (ballots, ballot) => [...ballots.filter((one) => !equalBytes(one.address, ballot.address)), ballot],

  isQuorum: isQuorumOf,

  draw: ({ publicKey }, input, proof) => vrfVerify(publicKey, input, proof),

  verifyTimeout: verifyTimeoutCertificate,

  decodeQc,

  verifyQc,
};
