import {
  decodeQc,
  MESSAGE_PROPOSE,
  MESSAGE_VOTE,
  type QuorumCertificate,
  STEP_DECIDE,
  STEP_NEWROUND,
} from '#chain/consensus/consensus.ts';
import { HASH_BYTES } from '#chain/encoding/sizes.ts';
import { CodedError } from '#runtime/errors.ts';
import type { SignRequest } from '../protocol.ts';

/** Widths of the fields on the wire: uint64 and uint32. */
const MAX_HEIGHT = 2n ** 64n - 1n;
const MAX_ROUND = 2 ** 32 - 1;

/** A well-formed request, with its QC decoded. */
export interface CheckedRequest extends SignRequest {
  readonly justifyQc: QuorumCertificate | null;
}

/** The error for a request that is not a valid consensus message. */
export function invalidRequestError(reason: string): CodedError {
  return new CodedError('SIGN_INVALID', `Invalid signing request: ${reason}. This is a bug in the caller.`);
}

/**
 * Checks the form of a request, independently of earlier signatures and the safety rules.
 * @throws SIGN_INVALID, QC_*
 */
export function checkRequest(request: SignRequest): CheckedRequest {
  const { type, height, round, step, blockHash, justify } = request;
  if (type !== MESSAGE_PROPOSE && type !== MESSAGE_VOTE)
    throw invalidRequestError('its type is neither proposal nor vote');
  if (!Number.isInteger(step) || step < STEP_NEWROUND || step > STEP_DECIDE)
    throw invalidRequestError('its step is unknown');
  if (type === MESSAGE_VOTE && (step === STEP_NEWROUND || step === STEP_DECIDE)) {
    throw invalidRequestError('this step has no votes');
  }
  if (typeof height !== 'bigint' || height < 1n || height > MAX_HEIGHT)
    throw invalidRequestError('its height is out of range');
  if (!Number.isInteger(round) || round < 0 || round > MAX_ROUND)
    throw invalidRequestError('its round is out of range');
  checkBlockHash(step, blockHash);
  if (justify !== null && !(justify instanceof Uint8Array)) throw invalidRequestError('its justification is not bytes');
  // Copy it, or the record would keep the whole original message in memory.
  const qc = justify === null ? null : Uint8Array.from(justify);
  const justifyQc = qc === null ? null : decodeQc(qc);
  return { type, height, round, step, blockHash, justify: qc, justifyQc };
}

function checkBlockHash(step: number, blockHash: Uint8Array | null): void {
  if (step === STEP_NEWROUND) {
    if (blockHash !== null) throw invalidRequestError('a NEWROUND must not have a block hash');
  } else if (!(blockHash instanceof Uint8Array) || blockHash.length !== HASH_BYTES) {
    throw invalidRequestError('the block hash is not 32 bytes');
  }
}
