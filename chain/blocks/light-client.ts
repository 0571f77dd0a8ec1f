import { CodedError } from '#runtime/errors.ts';
import { decodeQc, STEP_COMMIT, verifyQc } from '../consensus/consensus.ts';
import { type ValidatorSet, validatorSetHash } from '../consensus/validators.ts';
import { equalBytes, toHex } from '../encoding/hex.ts';
import { continuesBeacon, hasValidBeaconProof } from './beacon.ts';
import { blockHash, type Header } from './block.ts';

/** A trusted header, against which later ones are verified. */
export interface TrustedHeader {
  /** With the whole header, the next one is also checked to continue its beacon. */
  readonly header: Header | Pick<Header, 'networkId' | 'height' | 'timestamp_ms' | 'stateHash' | 'nextValSetHash'>;
  /** Its blockHash, 32 bytes. */
  readonly hash: Uint8Array;
}

/** A trusted header with all its fields. */
export interface VerifiedHeader extends TrustedHeader {
  readonly header: Header;
}

/** The client's starting point: genesis, or a header whose hash comes from a trusted source. */
export function trustHeader(header: Header): VerifiedHeader {
  return { header, hash: blockHash(header) };
}

/**
 * Verifies a later header. More than two thirds of the validator set that the trusted header names must have signed it.
 * Headers can be skipped while the set stays the same. If it changes, first verify the header that changes it, whose
 * `nextValSetHash` differs from its `valSetHash`.
 * @param commitQc canonical bytes of the commit QC of `header`
 * @param validators the set with the hash `trusted.header.nextValSetHash`
 * @param verify verifies the signatures; only simulations replace it
 * @returns the new trusted header
 * @throws LIGHT_* if the header is not a valid successor, QC_* if the certificate is invalid
 */
export function verifyHeader(
  trusted: TrustedHeader,
  header: Header,
  commitQc: Uint8Array,
  validators: ValidatorSet,
  verify: typeof verifyQc = verifyQc,
): VerifiedHeader {
  const next = trustHeader(header);
  requireSuccession(trusted, header);
  requireCommitted(next, commitQc, validators, trusted.header.nextValSetHash, verify);
  requireBeacon(header, validators);
  return next;
}

/**
 * Verifies a header against a trusted validator set, such as the unchanged set of a genesis file. Former validators may
 * have sold their keys, so prefer a recent trusted header where that matters.
 * @param trusted the network ID and the validatorSetHash
 * @param commitQc canonical bytes of the commit QC of `header`
 * @param validators the set with the trusted hash
 * @returns the new trusted header
 * @throws LIGHT_* if another set decided the header, QC_* if the certificate is invalid
 */
export function verifyDecided(
  trusted: { readonly networkId: string; readonly validatorsHash: Uint8Array },
  header: Header,
  commitQc: Uint8Array,
  validators: ValidatorSet,
): VerifiedHeader {
  const next = verifyCommitted(trusted, header, commitQc, validators);
  requireBeacon(header, validators);
  return next;
}

/** Like verifyDecided, for a caller that does not use the beacon. Its proof costs as much to verify as a small QC. */
export function verifyCommitted(
  trusted: { readonly networkId: string; readonly validatorsHash: Uint8Array },
  header: Header,
  commitQc: Uint8Array,
  validators: ValidatorSet,
): VerifiedHeader {
  const next = trustHeader(header);
  if (header.networkId !== trusted.networkId) {
    throw refuse('LIGHT_HEADER_INVALID', header, `it belongs to network ${header.networkId}, not ${trusted.networkId}`);
  }
  requireCommitted(next, commitQc, validators, trusted.validatorsHash, verifyQc);
  return next;
}

/** Checks that this is the trusted set, that it is the header's set, and that it committed the header. */
function requireCommitted(
  { header, hash }: VerifiedHeader,
  commitQc: Uint8Array,
  validators: ValidatorSet,
  trustedHash: Uint8Array,
  verify: typeof verifyQc,
): void {
  const set = validatorSetHash(validators);
  if (!equalBytes(set, trustedHash)) {
    throw refuse('LIGHT_VALIDATORS_UNKNOWN', header, 'the supplied validator set is not the trusted one');
  }
  if (!equalBytes(header.valSetHash, trustedHash)) {
    throw refuse('LIGHT_SET_CHANGED', header, 'the validator set has changed. Verify the header that changed it first');
  }
  const qc = decodeQc(commitQc);
  if (qc.step !== STEP_COMMIT || qc.height !== header.height || !equalBytes(qc.blockHash, hash)) {
    throw refuse('LIGHT_QC_FOREIGN', header, 'its certificate is for another block or another step');
  }
  verify(qc, validators, header.networkId);
}

function requireBeacon(header: Header, validators: ValidatorSet): void {
  if (!hasValidBeaconProof(header, validators)) {
    throw refuse('LIGHT_HEADER_INVALID', header, "its beacon proof is not its proposer's");
  }
}

function requireSuccession(trusted: TrustedHeader, header: Header): void {
  const before = trusted.header;
  const check = (ok: boolean, reason: string) => {
    if (!ok) throw refuse('LIGHT_HEADER_INVALID', header, reason);
  };
  check(header.networkId === before.networkId, `it belongs to network ${header.networkId}`);
  check(header.height > before.height, `height ${before.height} is already trusted`);
  check(header.timestamp_ms > before.timestamp_ms, 'its time is not after that of the trusted header');
  if ('version' in before)
    check(header.version >= before.version, 'its version is lower than that of the trusted header');
  if (header.height > before.height + 1n) return;
  check(equalBytes(header.parentHash, trusted.hash), 'its parent is not the trusted block');
  check(equalBytes(header.prevStateHash, before.stateHash), 'its previous state hash is not the trusted one');
  if ('version' in before) check(continuesBeacon(header, before), 'its previous beacon is not the trusted one');
}

function refuse(code: string, header: Header, reason: string): CodedError {
  return new CodedError(code, `Header ${header.height} failed verification: ${reason}.`, {
    height: header.height,
    header: toHex(blockHash(header)),
    reason,
  });
}
