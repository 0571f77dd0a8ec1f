import { CodedError } from '#runtime/errors.ts';
import { decodeValidatorSet, type ValidatorSet, validatorSetHash } from '../consensus/validators.ts';
import { equalBytes } from '../encoding/hex.ts';
import type { Header } from './block.ts';

/**
 * A `headers` request from this height plus h asks for the headers from h on that change the validator set. A release
 * that does not know it answers with no header, as for any height above its tip, whereas it would penalize a new kind
 * of request.
 */
export const CHANGES_OFFSET = 2n ** 63n;

export function changesValidators({ valSetHash, nextValSetHash }: Header): boolean {
  return !equalBytes(valSetHash, nextValSetHash);
}

/** Decodes a set, which the header must name as its next. @throws VALIDATORS_*, LIGHT_VALIDATORS_UNKNOWN */
export function decodeNextValidators({ height, nextValSetHash }: Header, bytes: Uint8Array): ValidatorSet {
  const set = decodeValidatorSet(bytes);
  if (equalBytes(validatorSetHash(set), nextValSetHash)) return set;
  const message = `The validator set is not the one that header ${height} names for the next height.`;
  throw new CodedError('LIGHT_VALIDATORS_UNKNOWN', message, { height });
}
