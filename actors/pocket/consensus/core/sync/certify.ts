import { STEP_COMMIT } from '#chain/consensus/consensus.ts';
import { validatorSetHash } from '#chain/consensus/validators.ts';
import { equalBytes } from '#chain/encoding/hex.ts';
import { nullIfInvalid } from '#chain/encoding/invalid-data.ts';
import type { VerifiedQc } from '../rules.ts';
import type { State } from '../state.ts';
import type { FetchedBlock } from './state.ts';

/**
 * Rule C3. Proves that a fetched block is decided. A certified header names its parent by hash and contains the
 * parent's commit QC, which a quorum verified before it voted. So only the last block of a chain needs its signatures
 * checked, and the certificates that the peer sent for the others are never used.
 * @returns its commit QC, or the reason why the peer's is invalid
 */
export function certifyBlock(s: State, block: FetchedBlock): VerifiedQc | 'qc_foreign' | 'qc_invalid' {
  const child = s.sync.window.get(block.header.height + 1n);
  if (
    child?.certified &&
    isOfCurrentSet(s, child) &&
    isOfCurrentSet(s, block) &&
    equalBytes(child.header.parentHash, block.hash)
  ) {
    const inherited = commitQcOf(s, block, child.header.quorumCertificate);
    if (typeof inherited !== 'string') return inherited;
  }
  const own = commitQcOf(s, block, block.commitQc);
  if (typeof own === 'string') return own;
  const isValid = nullIfInvalid(() => s.rules.verifyQc(own.qc, s.validators, s.settings.networkId)) !== null;
  return isValid ? own : 'qc_invalid';
}

/** Decodes a certificate that should decide this block. Its signatures are not verified. */
function commitQcOf(s: State, { header, hash }: FetchedBlock, bytes: Uint8Array) {
  const qc = nullIfInvalid(() => s.rules.decodeQc(bytes));
  if (!qc) return 'qc_invalid';
  const fits = qc.step === STEP_COMMIT && qc.height === header.height && equalBytes(qc.blockHash, hash);
  return fits ? { qc, bytes } : 'qc_foreign';
}

export function isOfCurrentSet(s: State, { header }: FetchedBlock): boolean {
  return equalBytes(header.valSetHash, currentSetHash(s));
}

function currentSetHash(s: State): Uint8Array {
  if (s.sync.setHash?.set !== s.validators) {
    s.sync.setHash = { set: s.validators, hash: validatorSetHash(s.validators) };
  }
  return s.sync.setHash.hash;
}
