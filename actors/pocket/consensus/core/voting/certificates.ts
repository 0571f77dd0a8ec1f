import {
  encodeQc,
  type QuorumCertificate,
  STEP_COMMIT,
  STEP_PRECOMMIT,
  STEP_PREPARE,
} from '#chain/consensus/consensus.ts';
import { decodeTimeoutCertificate } from '#chain/consensus/timeout-certificate.ts';
import type { ValidatorSet } from '#chain/consensus/validators.ts';
import { equalBytes, toHex } from '#chain/encoding/hex.ts';
import { isInvalidData } from '#chain/encoding/invalid-data.ts';
import { SIGNATURE_BYTES } from '#chain/encoding/sizes.ts';
import type { ReceivedMessage } from '../messages/forwarding-state.ts';
import type { VerifiedQc } from '../rules.ts';
import { emit, type State } from '../state.ts';

/** The validator set of the tip or of the current height. Later sets are unknown, so the current one stands in. */
export function votersAt(s: State, height: bigint): ValidatorSet {
  return height < s.height ? s.voters : s.validators;
}

/**
 * Decodes and verifies a certificate, or returns null if it is invalid. Valid results are cached. A certificate of a
 * later height is checked against the current validator set, so it can fail if the set has changed.
 * @param shownBy the author of the message that carried the certificate, who is blamed if it is forged
 */
export function verifyCertificate(s: State, bytes: Uint8Array, shownBy: Uint8Array | null = null): VerifiedQc | null {
  const earlier = s.verified.get(cacheKey(bytes));
  if (earlier && equalBytes(earlier.bytes, bytes)) return earlier;
  try {
    const qc = s.rules.decodeQc(bytes);
    s.rules.verifyQc(qc, votersAt(s, qc.height), s.settings.networkId, s.verifiedVotes);
    return qc.height > s.height ? { qc, bytes } : remember(s, { qc, bytes });
  } catch (error) {
    if (!isInvalidData(error)) throw error;
    // A known validator's signature is invalid. That is a forgery, whichever set decides that height.
    if (shownBy && error.code === 'QC_SIGNATURE_INVALID') blameForger(s, shownBy);
    return null;
  }
}

/** Verifies the `justify` certificate of a message with `verifyCertificate`. */
export function verifyJustifyQc(s: State, { justify, address }: ReceivedMessage): VerifiedQc | null {
  return justify && verifyCertificate(s, justify, address);
}

/**
 * Rule P6. Marks the sender of a forgery. Invalid signatures are free to produce and as expensive to verify as valid
 * ones, so the sender's certificates are ignored for the rest of this height, and p2p is notified.
 */
export function blameForger(s: State, address: Uint8Array, reason = 'certificate_forged') {
  const sender = toHex(address);
  if (s.forgers.has(sender)) return;
  s.forgers.add(sender);
  emit(s, { kind: 'accuse', address, reason });
}

/**
 * Rule P3. True if a proposal is for round 0 or carries a valid timeout certificate. The sender of a forgery is blamed.
 */
export function isRoundJustified(s: State, { height, round, timeout, address, via }: ReceivedMessage): boolean {
  if (round === 0 || !timeout) return round === 0;
  if (s.due?.height === height && s.due.round === round && equalBytes(s.due.bytes, timeout)) return true;
  try {
    const certificate = decodeTimeoutCertificate(timeout);
    s.rules.verifyTimeout(certificate, s.validators, s.settings.networkId);
    const isDue = certificate.height === height && certificate.round === round;
    if (isDue) s.due = { height, round, bytes: timeout };
    return isDue;
  } catch (error) {
    if (!isInvalidData(error)) throw error;
    if (error.code === 'TIMEOUT_SIGNATURE_INVALID') blameForger(s, via ?? address);
    return false;
  }
}

/** Builds a certificate from votes that were already verified individually. */
export function buildCertificate(s: State, qc: QuorumCertificate): VerifiedQc {
  const bytes = encodeQc(qc);
  return remember(s, { qc: s.rules.decodeQc(bytes), bytes });
}

/** The length and the last signature. A key made of all the bytes would cost more than the rest of a lookup. */
function cacheKey(bytes: Uint8Array): string {
  return `${bytes.length} ${toHex(bytes.subarray(-SIGNATURE_BYTES))}`;
}

function remember(s: State, certified: VerifiedQc): VerifiedQc {
  s.verified.set(cacheKey(certified.bytes), certified);
  if (certified.qc.step !== STEP_PRECOMMIT) emit(s, { kind: 'verified', certificate: certified.bytes });
  return certified;
}

/** True for a commit QC of the tip, which is what justifies a new block. */
export function isTipCommitQc(s: State, certified: VerifiedQc): boolean {
  const { qc } = certified;
  return qc.step === STEP_COMMIT && qc.height === s.tip.height && equalBytes(qc.blockHash, s.tip.blockHash);
}

/** True for a prepareQC of this height from a round before `round`. */
export function isEarlierPrepareQc(s: State, certified: VerifiedQc, round: number): boolean {
  const { qc } = certified;
  return qc.step === STEP_PREPARE && qc.height === s.height && qc.round < round;
}

/** The height that a certificate proves to be decided. Voters at one height have committed the previous one. */
export function provenHeight({ qc }: VerifiedQc): bigint {
  return qc.step === STEP_COMMIT ? qc.height : qc.height - 1n;
}
