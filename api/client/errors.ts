import { CodedError } from '#runtime/errors.ts';

/** Coded errors of every client of a node's API. */
export const CONNECTION_ERRORS = {
  ABORTED:
    'The caller aborted the call with its AbortSignal. A transaction that was already sent may still be committed.',
  ARGUMENT_INVALID: 'A function of the client library received an invalid argument. The message names it and the fix.',
  NODE_UNREACHABLE: 'No node could be reached at this URL.',
  NODE_TIMEOUT: 'The node did not respond in time. The request may or may not have been processed.',
  NODE_BEHIND: 'The node does not have the block that the request needs yet. Retry, or use another node.',
  NODE_WRONG_NETWORK: 'The node belongs to another network than the client. Check the URLs and the network ID.',
} as const;

/** The longest delay that a timer accepts. */
export const MAX_TIMER_MS = 2 ** 31 - 1;

/** The codes that begin with HTTP_ come from the actors' transport. */
const TIMEOUT_CODES = ['NODE_TIMEOUT', 'HTTP_TIMEOUT'];
const OUTAGE_CODES = [...TIMEOUT_CODES, 'NODE_UNREACHABLE', 'NODE_BEHIND', 'HTTP_UNREACHABLE', 'HTTP_BROKEN'];

/** @param requirement completes the sentence "`name` must be" */
export function checkArgument(isValid: boolean, name: string, requirement: string): asserts isValid {
  if (!isValid) throw new CodedError('ARGUMENT_INVALID', `${name} must be ${requirement}`, { argument: name });
}

export function checkTimeout(name: string, ms: number): number {
  checkArgument(typeof ms === 'number' && ms > 0 && ms <= MAX_TIMER_MS, name, `from 1 to ${MAX_TIMER_MS} ms`);
  return ms;
}

export function isTimeout({ code }: CodedError): boolean {
  return TIMEOUT_CODES.includes(code);
}

/** True if the node may be restarting, or cannot serve the request at the moment. */
export function isOutage(error: unknown): boolean {
  if (!(error instanceof CodedError)) return false;
  const { status = 0 } = error.data as { status?: number };
  // 408 follows a stall of either side, and 429 comes from a proxy.
  return status >= 500 || status === 408 || status === 429 || OUTAGE_CODES.includes(error.code);
}

/** True if a node or a proxy has refused the request because it has too many. */
export function isBusy(error: unknown): error is CodedError {
  return error instanceof CodedError && (error.code === 'RPC_BUSY' || error.data.status === 429);
}

/** True if a proxy has responded in place of a node that is down. */
export function isProxyOutage(error: CodedError): boolean {
  return error.code === 'NODE_ANSWER' && isOutage(error);
}

/** The wait that the response's Retry-After asks for, or 0. The header holds seconds or a date. */
export function retryAfterMs({ data }: Pick<CodedError, 'data'>): number {
  const text = String(data.retryAfter);
  return /^\d+$/.test(text) ? 1_000 * Number(text) : Date.parse(text) - Date.now() || 0;
}
