import { isObject } from '../../../relay/wire/json-text.ts';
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
 * - `range`: a range asks for too much;
 * - `no-block`: the backend does not know the block;
 * - `unknown`: only a second opinion tells whether the call or the backend caused it.
 */
export type ErrorKind = keyof typeof BACKEND_ERRORS | 'call' | 'invalid' | 'range' | 'no-block' | 'unknown';

const MAX_MESSAGE_LENGTH = 300;
const EXECUTION_FAILED = 3;
const METHOD_NOT_FOUND = -32_601;
const INVALID_CALL: ReadonlySet<unknown> = new Set([-32_700, -32_600, -32_602]);
/** EIP-1474's "limit exceeded", and the HTTP statuses that providers use as codes. */
const LIMIT_EXCEEDED: ReadonlySet<unknown> = new Set([-32_005, 402, 429]);

/** These may quote the caller or a contract, so they are recognized first. */
const ABOUT_CALL =
  /revert|vm exception|vm execution|out of gas|invalid opcode|insufficient (?:funds|balance)|nonce too|underpriced|already known|intrinsic gas|gas required|gas limit/;
const ABOUT_PARAMS = /invalid (?:argument|address|topic)|unmarshal|missing value|too many arguments/;
const NO_BLOCK =
  /(?:header|block)(?: \S+)? not found|header for hash not found|unknown block|(?:could not|cannot|can't) find block|blockoutofrange|(?:beyond|after|greater than|exceeds) (?:the )?(?:current |last |latest )?(?:head|accepted|block height|latest)|unfinalized data|current blockchain height|context slot|not available for slot/;
const RANGE =
  /range|too many (?:logs|blocks|results)|more than \S+ (?:results|logs|blocks)|max(?:imum)? (?:results|logs)|(?:response|result) (?:size|is too|too)|too (?:large|big|wide)|limited to \S+ blocks/;
/** Providers agree on no codes, so their wording decides. The first match counts. */
const WORDINGS: readonly (readonly [ErrorKind, RegExp])[] = [
  [
    'unsupported',
    /method\b.{0,80}(?:not (?:found|supported|available|allowed|enabled|implemented|whitelisted)|does not exist|disabled)|(?:unsupported|unknown) method/,
  ],
  [
    'quota',
    /quota|rate.?limit|too many requests|(?:request|daily|monthly|usage|capacity|plan) (?:limit|count|rate)|credits|compute units|throughput|throttl|payment required|unauthorized|api.?key/,
  ],
  [
    'pruned',
    /missing trie node|pruned|archive|historical state|state\b.{0,80}(?:not available|unavailable)|no state available|lowest height|cleaned up|history is not available|long-term storage/,
  ],
  ['syncing', /not (?:yet |fully )?synced|syncing|out of sync|catching up|node is (?:behind|unhealthy)|indexing is in/],
];

/** @param error the `error` member of a JSON-RPC response */
export function classifyError(method: string | null, error: unknown): ErrorKind {
  const { code, message, data } = isObject(error) ? error : { code: undefined, message: error, data: undefined };
  const text = `${describeError(message)} ${describeError(data)}`.toLowerCase();
  if (code === METHOD_NOT_FOUND) return 'unsupported';
  const hasRevertData = code === EXECUTION_FAILED && describeError(data).startsWith('0x');
  if (hasRevertData || (ABOUT_CALL.test(text) && !LIMIT_EXCEEDED.has(code))) return 'call';
  if (ABOUT_PARAMS.test(text)) return INVALID_CALL.has(code) ? 'invalid' : 'unknown';
  if (NO_BLOCK.test(text)) return 'no-block';
  const isRange = findMethod(method)?.kind === 'range';
  if (isRange && RANGE.test(text)) return 'range';
  const kind = WORDINGS.find(([, wording]) => wording.test(text))?.[0];
  if (kind !== undefined) return kind;
  // Backends refuse a range with any code.
  if (isRange) return 'unknown';
  if (INVALID_CALL.has(code) && /^invalid (?:param|request)/.test(text)) return 'invalid';
  return LIMIT_EXCEEDED.has(code) ? 'quota' : 'unknown';
}

/** The beginning of an error's message. */
export function describeError(error: unknown): string {
  const message = isObject(error) ? error.message : error;
  return typeof message === 'string' ? message.slice(0, MAX_MESSAGE_LENGTH) : '';
}

export function isBackendError(kind: string): kind is keyof typeof BACKEND_ERRORS {
  return kind in BACKEND_ERRORS;
}
