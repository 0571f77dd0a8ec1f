import type { RpcBody } from '../../chain/json-rpc/json-rpc.ts';
import { decodeText, hasTooManyValues, isObject, type JsonObject, parseJson } from '../../chain/json-rpc/json-text.ts';
import type { HttpResponse } from '../../chain/relays/relay.ts';

/** To a JSON-RPC call, these mean a wrong key, a wrong path or a spent quota at the servicer's backend. */
const REFUSALS: ReadonlySet<number> = new Set([401, 402, 403, 404, 429]);
/** To any request, these come from a rate limiter or a proxy, not from the service. */
const OUTAGES: ReadonlySet<number> = new Set([429, 502, 503, 504]);

export interface Verdict {
  /** True if the client gets the response and no other servicer is asked. */
  readonly isAnswer: boolean;
  /** What counts against the servicer, if anything. */
  readonly fault: 'BACKEND_REFUSED' | 'ANSWER_FAULTY' | null;
}

const ANSWER: Verdict = { isAnswer: true, fault: null };
const REFUSED: Verdict = { isAnswer: false, fault: 'BACKEND_REFUSED' };
const DELIVERED_REFUSAL: Verdict = { isAnswer: true, fault: 'BACKEND_REFUSED' };
const FAULTY: Verdict = { isAnswer: false, fault: 'ANSWER_FAULTY' };

/** Decides whether a response answers a request. An error of the service does. Never throws. */
export function checkResponse(rpc: RpcBody, { status, body }: HttpResponse): Verdict {
  const failure = REFUSALS.has(status) ? REFUSED : FAULTY;
  const ids = rpc.form === 'json-rpc' ? rpc.calls.flatMap(({ id }) => toIdKey(id && JSON.parse(id))) : [];
  if (ids.length === 0) {
    if (OUTAGES.has(status)) return failure;
    // Clients cannot send credentials to a backend, so these probably reject the servicer's.
    return status === 401 || status === 403 ? DELIVERED_REFUSAL : ANSWER;
  }
  const text = decodeText(body);
  const json = parseJson(text);
  if (hasIds(json, ids)) {
    // A provider that rejects the servicer's key may do so in JSON-RPC. Bitcoin Core sends "method not found" with 404.
    return REFUSALS.has(status) && status !== 404 ? DELIVERED_REFUSAL : ANSWER;
  }
  if (REFUSALS.has(status) || status >= 500) return failure;
  // A service may redirect or reject a request in any format, and one error may answer a whole batch.
  const isRejection = status >= 300 || isError(Array.isArray(json) && json.length === 1 ? json[0] : json);
  return isRejection || (json === undefined && hasTooManyValues(text)) ? ANSWER : FAULTY;
}

function hasIds(json: unknown, ids: readonly string[]): boolean {
  const responses: unknown[] = Array.isArray(json) ? json : [json];
  if (!responses.every(isObject)) return false;
  const found = responses.flatMap(({ id }: JsonObject) => toIdKey(id));
  return found.sort().join() === [...ids].sort().join();
}

/** Null ids are left out: servers use them for invalid calls, and some for notifications. Objects are not valid ids. */
function toIdKey(id: unknown): string[] {
  return id === undefined || typeof id === 'object' ? [] : [JSON.stringify(id)];
}

function isError(json: unknown): boolean {
  return isObject(json) && json.error !== undefined && json.error !== null;
}
