import type { ByronErrorCode } from '#actors/byron/chain/errors.ts';
import { CodedError } from '#runtime/errors.ts';

/** Creates the error for an invalid block. */
export function ledgerError(code: ByronErrorCode, message: string, data: Record<string, unknown> = {}): CodedError {
  return new CodedError(code, message, data);
}
