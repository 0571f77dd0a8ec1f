import { isObject, type JsonObject } from '#actors/pocket/relay/wire/json-text.ts';
import * as wordings from './error-wordings.ts';
import { findMethod } from './methods.ts';

/** Errors that describe the backend, by the reason that the gateway reports. Another backend may have a result. */
export const BACKEND_ERRORS = {
  quota: 'BACKEND_QUOTA_SPENT',
  unsupported: 'BACKEND_LACKS_METHOD',
  pruned: 'BACKEND_LACKS_STATE',
  syncing: 'BACKEND_NOT_SYNCED',
} as const;

/**
 * - `call`: every backend would return it, as with a revert;
 * - `invalid`: the params are malformed;
 * - `range`: a range asks for too much. It is split if a second owner refuses it too;
 * - `no-block`: the backend does not know the block, so the read goes to one that has it;
 * - `skipped`: the chain has no block at that height;
 * - `unknown`: only a second opinion tells whether the call or the backend caused it.
 */
export type ErrorKind = keyof typeof BACKEND_ERRORS | 'call' | 'invalid' | 'range' | 'no-block' | 'skipped' | 'unknown';

const MAX_MESSAGE_LENGTH = 300;
const EXECUTION_FAILED = 3;
export const METHOD_NOT_FOUND = -32_601;
/** Bitcoin Core returns it for every call while it starts, with the current step as the message. */
const IN_WARMUP = -28;
const INVALID_CALL: ReadonlySet<unknown> = new Set([-32_700, -32_600, -32_602]);
/** EIP-1474's "limit exceeded", and the HTTP statuses that providers use as codes. */
const LIMIT_EXCEEDED: ReadonlySet<unknown> = new Set([-32_005, 402, 429]);

/** The first match counts. */
const WORDINGS: readonly (readonly [ErrorKind, RegExp])[] = [
  ['skipped', wordings.SKIPPED],
  ['no-block', wordings.NO_BLOCK],
  ['pruned', wordings.PRUNED],
  ['range', wordings.RANGE],
  ['unsupported', wordings.UNSUPPORTED],
  ['quota', wordings.QUOTA],
  ['pruned', wordings.NEEDS_ARCHIVE],
  ['syncing', wordings.SYNCING],
];

/** @param error the `error` member of a JSON-RPC response */
export function classifyError(method: string | null, error: unknown): ErrorKind {
  const { code, message, data } = isObject(error) ? error : { code: undefined, message: error, data: undefined };
  if (code === METHOD_NOT_FOUND) return 'unsupported';
  if (code === IN_WARMUP) return 'syncing';
  if (code === EXECUTION_FAILED && describeError(data).startsWith('0x')) return 'call';
  const text = `${describeError(message)} ${describeError(data)}`.trim().toLowerCase();
  const isRange = findMethod(method)?.kind === 'range';
  const kind =
    classifyCallError(code, text) ??
    WORDINGS.find(([one, wording]) => (isRange || one !== 'range') && wording.test(text))?.[0];
  // Backends refuse a range with any code.
  if (kind !== undefined || isRange) return kind ?? 'unknown';
  if (INVALID_CALL.has(code) && /^(?:invalid (?:param|request)|parse error)/.test(text)) return 'invalid';
  return LIMIT_EXCEEDED.has(code) ? 'quota' : 'unknown';
}

/** These may quote the caller or a contract, so they are recognized first. */
function classifyCallError(code: unknown, text: string): ErrorKind | undefined {
  if (wordings.EXECUTION.test(text) && (!LIMIT_EXCEEDED.has(code) || wordings.GAS_LIMIT.test(text))) return 'call';
  if (wordings.MISTAKE.test(text)) return 'invalid';
  if (wordings.MALFORMED.test(text)) return INVALID_CALL.has(code) ? 'invalid' : 'unknown';
  return undefined;
}

/**
 * The error of a JSON-RPC response, or undefined. A Cosmos query fails inside its result. That counts only if the node
 * lacks the height: any other failure, such as an unknown account, is the query's answer.
 */
export function findError(method: string | null, { result, error }: JsonObject): unknown {
  // Solana's null may mean a missing history, so it needs a second opinion like CometBFT's error.
  if (method === 'getTransaction' && result === null) return error ?? 'transaction not found';
  const response = method === 'abci_query' && isObject(result) ? result.response : undefined;
  if (!isObject(response) || !response.code) return error ?? undefined;
  const kind = classifyError(method, response.log);
  return kind === 'pruned' || kind === 'no-block' || kind === 'syncing' ? response.log : undefined;
}

/** For an error of the kind `range`: true if another range of the same length may be accepted. */
export function isAboutResultSize(error: unknown): boolean {
  const text = `${describeError(error)} ${describeError(isObject(error) && error.data)}`;
  return wordings.RESULT_SIZE.test(text.toLowerCase());
}

/** The beginning of an error's message. */
export function describeError(error: unknown): string {
  const message = isObject(error) ? error.message : error;
  return typeof message === 'string' ? message.slice(0, MAX_MESSAGE_LENGTH) : '';
}

export function isBackendError(kind: string): kind is keyof typeof BACKEND_ERRORS {
  return kind in BACKEND_ERRORS;
}
