/** Reads the response to one call of a check. */
import { decodeText, isObject, parseJson } from '#actors/pocket/relay/wire/json-text.ts';
import { classifyError } from '../../core/rpc/error-kind.ts';

/** A wrong key, or a spent quota. */
const REFUSAL_STATUSES: ReadonlySet<number> = new Set([401, 402, 403, 407, 429]);

export interface Failure {
  readonly state: 'down' | 'refused' | 'wrong_protocol' | 'behind';
  /** A code. It never quotes the backend, whose text may contain the URL's key. */
  readonly cause: string;
  /** True if no connection was opened. That is a fault whatever the protocol. */
  readonly isUnreachable?: boolean;
  /** True if the failure may be about this call alone, so that the methods of another protocol may work. */
  readonly isRpc?: boolean;
  /** True if the node lacks the method or does not allow it. */
  readonly isDenied?: boolean;
  /** The header `Retry-After` of a response with status 429 or 503. */
  readonly retryAfter?: string | undefined;
}

export type Reply = { readonly result: unknown } | Failure;

/** Sends one call. Never rejects. */
export type Ask = (method: string, params: unknown) => Promise<Reply>;

export const NO_METHOD: Failure = { state: 'wrong_protocol', cause: 'METHOD_NOT_FOUND', isRpc: true, isDenied: true };
export const SYNCING: Failure = { state: 'behind', cause: 'SYNCING' };

export function readReply(method: string, status: number, body: Uint8Array, retryAfter?: string): Reply {
  const failure = toStatusFailure(status, retryAfter);
  if (failure.retryAfter !== undefined || (failure.state === 'refused' && status !== 403)) return failure;
  const json = parseJson(decodeText(body));
  const { result, error } = isObject(json) && 'id' in json ? json : { result: undefined, error: undefined };
  const kind = error ? classifyError(method, error) : undefined;
  // NEAR, and Bitcoin Core before version 28, send their errors with an error status.
  if (kind === 'unsupported') return NO_METHOD;
  if (kind === 'syncing') return SYNCING;
  // Bitcoin Core's `rpcwhitelist` refuses a method with this status alone.
  if (status === 403) return { ...failure, isRpc: kind !== 'quota', isDenied: kind !== 'quota' };
  if (failure.state === 'down') return { ...failure, isRpc: status === 500 && kind !== undefined };
  // No call is simpler than those of a check, so any error is about the backend or the operator's account.
  if (error) return { state: 'refused', cause: kind === 'quota' ? 'QUOTA_SPENT' : 'RPC_ERROR', isRpc: true };
  if (status >= 300) return failure;
  return result === undefined ? { state: 'wrong_protocol', cause: 'NOT_JSON_RPC' } : { result };
}

/** What the status of a response without a result says. With 501, a running server says that it lacks the route. */
export function toStatusFailure(status: number, retryAfter?: string): Failure {
  const details = { cause: `STATUS_${status}`, retryAfter: status === 429 || status === 503 ? retryAfter : undefined };
  if (REFUSAL_STATUSES.has(status)) return { state: 'refused', ...details };
  return { state: status >= 500 && status !== 501 ? 'down' : 'wrong_protocol', ...details };
}
