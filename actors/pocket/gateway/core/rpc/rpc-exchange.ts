import type { HttpResponse } from '../../../chain/relays/relay.ts';
import type { ParsedRequest, RpcCall } from '../../../relay-wire/json-rpc.ts';
import { decodeText, isObject, type JsonObject, parseJson, splitJson } from '../../../relay-wire/json-text.ts';

/** Splits JSON-RPC requests and responses by call, and joins them again. Results keep their source text. */

export const JSON_HEADERS = [{ name: 'content-type', value: 'application/json' }];
const CALL_KEYS: ReadonlySet<string> = new Set(['"jsonrpc"', '"id"', '"method"', '"params"']);
const MAX_MEMBERS = 256;
/** These describe the exact bytes of a body. */
const BODY_HEADER = /^(?:etag|content-md5|digest|content-digest|repr-digest)$/i;
const UTF8 = new TextEncoder();

/** The response to one call. */
export interface CallResponse {
  readonly text: string;
  readonly json: JsonObject;
}

/** The source text of an object's member. @param text valid JSON */
export function memberText(text: string, name: string): string | undefined {
  const parts = splitJson(text, 2 * MAX_MEMBERS);
  const index = parts.findLastIndex((part, i) => i % 2 === 0 && part === `"${name}"`);
  return index < 0 ? undefined : parts[index + 1];
}

/** The source text of an object without some members. @param names with their quotes */
export function withoutMembers(object: string, names: readonly string[]): string {
  const parts = splitJson(object, 2 * MAX_MEMBERS);
  const members = parts.flatMap((key, i) => (i % 2 === 1 || names.includes(key) ? [] : `${key}:${parts[i + 1]}`));
  return `{${members.join(',')}}`;
}

/** True if the call has an id, and every server reads the same method and params from it. Go also accepts "Params". */
export function isPlainCall({ id, method, text }: RpcCall): boolean {
  if (id === undefined || id === 'null' || method === null) return false;
  const keys = splitJson(text, 2 * MAX_MEMBERS).filter((_, i) => i % 2 === 0);
  return keys.every((key, i) => CALL_KEYS.has(key) && keys.indexOf(key) === i);
}

/** Matches responses to calls by id. Returns undefined unless each call has exactly one response. */
export function readResponses({ rpc }: ParsedRequest, body: Uint8Array): Map<RpcCall, CallResponse> | undefined {
  const text = decodeText(body);
  const json = parseJson(text);
  if (!rpc.isBatch) return isObject(json) ? new Map([[rpc.calls[0]!, { text, json }]]) : undefined;
  const calls = rpc.calls.filter(({ id }) => id !== undefined);
  if (!Array.isArray(json) || json.length !== calls.length || !json.every(isObject)) return undefined;
  const texts = splitJson(text, calls.length);
  const byId = new Map(json.map((one, i) => [one.id, { text: texts[i]!, json: one }]));
  const responses = new Map<RpcCall, CallResponse>();
  for (const call of calls) {
    const id: unknown = JSON.parse(call.id!);
    const response = byId.get(id);
    if (response === undefined) return undefined;
    // Calls that share an id cannot be told apart.
    byId.delete(id);
    responses.set(call, response);
  }
  return responses;
}

/** The request with only some calls of its batch. */
export function withCalls(request: ParsedRequest, calls: readonly RpcCall[]): ParsedRequest {
  if (calls.length === request.rpc.calls.length) return request;
  const body = UTF8.encode(`[${calls.map(({ text }) => text).join(',')}]`);
  return { ...request, body, rpc: { ...request.rpc, calls, callCount: calls.length } };
}

/** @param texts the responses to the request's calls. @param original provides the headers */
export function joinResponses({ rpc }: ParsedRequest, texts: readonly string[], original?: HttpResponse): HttpResponse {
  const headers = original?.headers.filter(({ name }) => !BODY_HEADER.test(name)) ?? JSON_HEADERS;
  return { status: 200, headers, body: UTF8.encode(rpc.isBatch ? `[${texts.join(',')}]` : texts[0]) };
}

/** @param result source text */
export function formatResult({ id }: RpcCall, result: string): string {
  return `{"jsonrpc":"2.0","id":${id},"result":${result}}`;
}

/** A quick test that spares most responses from being parsed again. Servers put `error` before any long value. */
export function mayHaveError({ rpc }: ParsedRequest, body: Uint8Array): boolean {
  const length = rpc.isBatch ? body.length : Math.min(body.length, 1_024);
  return Buffer.from(body.buffer, body.byteOffset, length).includes('"error"');
}
