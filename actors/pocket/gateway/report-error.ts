import type { RpcBody } from '#actors/pocket/relay/wire/json-rpc.ts';
import { type ErrorResponse, toErrorResponse } from './core/error-response.ts';
import type { CommonOptions } from './options.ts';

/**
 * Counts an error that a client is about to receive, logs it if it is a bug, and returns the response.
 * @param subject what failed, for the log
 */
export function reportError(
  { metrics, log }: CommonOptions,
  subject: string,
  error: unknown,
  rpc?: RpcBody,
): ErrorResponse {
  const response = toErrorResponse(error, rpc);
  const isInternal = response.status === 500;
  if (isInternal) log.error({ err: error }, `${subject} failed with an internal error`);
  metrics.errors.inc({ code: isInternal ? 'INTERNAL_ERROR' : response.code });
  return response;
}
