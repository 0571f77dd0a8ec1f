import { CodedError } from '../../../../runtime/errors.ts';
import type { ByronErrorCode } from '../../chain/errors.ts';

/** Creates the error for an invalid block. */
export function ledgerError(code: ByronErrorCode, message: string, data: Record<string, unknown> = {}): CodedError {
  return new CodedError(code, message, data);
}
