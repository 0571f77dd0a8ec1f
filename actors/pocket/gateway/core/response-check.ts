import type { RpcBody, RpcCall } from '#actors/pocket/relay/wire/json-rpc.ts';
import { decodeText, isObject, type JsonObject, parseJson } from '#actors/pocket/relay/wire/json-text.ts';
import type { HttpResponse } from '#chain/relays/relay.ts';
import { classifyError, type ErrorKind, findError, isBackendError } from './rpc/error-kind.ts';
import { outlineResponses } from './rpc/rpc-exchange.ts';

/** To a JSON-RPC call, these mean a wrong key, a wrong path or a spent quota at the servicer's backend. */
const REFUSALS: ReadonlySet<number> = new Set([401, 402, 403, 404, 429]);
/** To any request, these come from a rate limiter or a proxy, not from the service. */
export const OUTAGES: ReadonlySet<number> = new Set([429, 502, 503, 504]);
/** JSON-RPC's "parse error" and "invalid request". The server could not read an id, so its response has none. */
const UNREADABLE_CODES: ReadonlySet<unknown> = new Set([-32_700, -32_600]);
/** Ids that every server returns with the same value. */
export const PLAIN_ID = /^(?:-?[0-9]{1,15}|"[ !#-[\]-~]*")$/;
/** A longer body is a result. */
const MAX_ERROR_BYTES = 2_048;

export interface Verdict {
  /** True if the client gets the response and no other servicer is asked. */
  readonly isAnswer: boolean;
  /** What counts against the servicer, if anything. */
  readonly fault: 'BACKEND_REFUSED' | 'ANSWER_FAULTY' | null;
}

export const ANSWER: Verdict = { isAnswer: true, fault: null };
const REFUSED: Verdict = { isAnswer: false, fault: 'BACKEND_REFUSED' };
const DELIVERED_REFUSAL: Verdict = { isAnswer: true, fault: 'BACKEND_REFUSED' };
const FAULTY: Verdict = { isAnswer: false, fault: 'ANSWER_FAULTY' };

/** Decides whether a response answers a request. An error of the service does. Never throws. */
export function checkResponse(rpc: RpcBody, response: HttpResponse): Verdict {
  const calls = rpc.form === 'json-rpc' ? rpc.calls.filter(({ id }) => id !== undefined && id !== 'null') : [];
  return calls.length === 0 ? checkStatus(rpc, response) : checkCalls(calls, response);
}

function checkStatus(rpc: RpcBody, { status, body }: HttpResponse): Verdict {
  if (OUTAGES.has(status)) return toFailure(status);
  if (rpc.form === 'json-rpc' && REFUSALS.has(status) && !isRpcResponse(body)) return REFUSED;
  // Clients cannot send credentials to a backend, so these probably reject the servicer's.
  return status === 401 || status === 403 ? DELIVERED_REFUSAL : ANSWER;
}

function toFailure(status: number): Verdict {
  return REFUSALS.has(status) ? REFUSED : FAULTY;
}

function checkCalls(calls: readonly RpcCall[], { status, body }: HttpResponse): Verdict {
  const json = outlineResponses(decodeText(body));
  // With the status of a refusal or an outage, an error without an id comes from a proxy.
  const isStrict = REFUSALS.has(status) || OUTAGES.has(status);
  if (isStrict ? hasIds(json, calls) : isResponseTo(json, calls)) {
    // A provider that rejects the servicer's key may do so in JSON-RPC. Bitcoin Core sends "method not found" with 404.
    return REFUSALS.has(status) && status !== 404 ? DELIVERED_REFUSAL : ANSWER;
  }
  if (isStrict || (status >= 500 && !isUnreadable(json))) return toFailure(status);
  // A service may redirect or reject a request in any format, and one error may answer a whole batch.
  return status >= 300 || isOneError(json) ? ANSWER : FAULTY;
}

/** For a response that is not taken apart by call: the kind of its error, if another backend may not have that. */
export function classifyResponse(path: string, { status, body }: HttpResponse): ErrorKind | undefined {
  const json = body.length > MAX_ERROR_BYTES ? undefined : parseJson(decodeText(body));
  // CometBFT serves each method as `GET /method`.
  const error = isObject(json) ? findError(path.split('?', 1)[0]!.split('/').at(-1)!, json) : undefined;
  if (status < 400 && !error) return undefined;
  const kind = classifyError(null, error ?? json);
  if (kind === 'unknown') return status >= 500 || status < 300 ? kind : undefined;
  return kind === 'no-block' || isBackendError(kind) ? kind : undefined;
}

/** True for one or more JSON-RPC responses, whatever their ids. */
export function isRpcResponse(body: Uint8Array): boolean {
  const responses = toResponses(outlineResponses(decodeText(body)));
  return responses.length > 0 && responses.every((response) => 'id' in response);
}

function hasIds(json: unknown, calls: readonly RpcCall[]): boolean {
  const found = toResponses(json).flatMap(({ id }) => toIdKey(id));
  return found.sort().join() === calls.flatMap(idKeyOf).sort().join();
}

/**
 * True if each call has its response. Servers answer an invalid call with an error that has no id, and may change an
 * unusual id, answer a repeated one once, or ignore a message that is not a call. None of that is the servicer's fault.
 */
function isResponseTo(json: unknown, calls: readonly RpcCall[]): boolean {
  const responses = toResponses(json);
  const found = new Set(responses.flatMap(({ id }) => toIdKey(id)));
  const sent = new Set(calls.flatMap(idKeyOf));
  const real = calls.filter(({ method }) => method !== null);
  const plain = real.filter(({ id }) => PLAIN_ID.test(id!));
  const count = responses.filter((response) => 'id' in response || isUnreadable(response)).length;
  const missing = new Set(plain.flatMap(idKeyOf).filter((id) => !found.has(id)));
  const foreign = [...found].filter((id) => !sent.has(id));
  return (
    count >= Math.max(1, new Set(real.flatMap(idKeyOf)).size) &&
    missing.size <= responses.filter(isUnreadable).length &&
    foreign.length <= calls.length - plain.length
  );
}

/** Empty unless the value is an object or a list of objects. */
function toResponses(json: unknown): JsonObject[] {
  const responses: unknown[] = Array.isArray(json) ? json : [json];
  return responses.every(isObject) ? responses : [];
}

function idKeyOf({ id }: RpcCall): string[] {
  return toIdKey(JSON.parse(id!));
}

/** Null ids are left out: servers use them for invalid calls, and some for notifications. Objects are not valid ids. */
function toIdKey(id: unknown): string[] {
  return id === undefined || typeof id === 'object' ? [] : [JSON.stringify(id)];
}

function isUnreadable(json: unknown): boolean {
  return isObject(json) && isObject(json.error) && UNREADABLE_CODES.has(json.error.code);
}

function isOneError(body: unknown): boolean {
  const json: unknown = Array.isArray(body) && body.length === 1 ? body[0] : body;
  return isObject(json) && json.error !== undefined && json.error !== null;
}
