import { MAX_WHOLE_LENGTH, outlineJson } from '#actors/pocket/relay/wire/json-outline.ts';
import type { ParsedRequest, RpcCall } from '#actors/pocket/relay/wire/json-rpc.ts';
import { decodeText, isObject, type JsonObject, splitJson } from '#actors/pocket/relay/wire/json-text.ts';
import { isEnd, skipValue } from '#chain/encoding/json-scan.ts';
import type { HttpResponse } from '#chain/relays/relay.ts';
import { shortenList } from '../long-list.ts';

/** Splits JSON-RPC requests and responses by call, and joins them again. Results keep their source text. */

export const JSON_HEADERS = [{ name: 'content-type', value: 'application/json' }];
/** These describe the exact bytes of a body. */
const BODY_HEADER = /^(?:etag|content-md5|digest|content-digest|repr-digest)$/i;
/** More than the calls of any batch. */
const MAX_PARTS = 2 ** 15;

/** The response to one call. Of a large one, `json` is only an outline. */
export interface CallResponse {
  readonly text: string;
  readonly json: JsonObject;
}

/** The source text of an object's member. @param text valid JSON */
export function memberText(text: string, name: string): string | undefined {
  const parts = splitJson(text, MAX_PARTS);
  const index = parts.findLastIndex((part, i) => i % 2 === 0 && part === `"${name}"`);
  return index < 0 ? undefined : parts[index + 1];
}

/** Sets members in the source text of an object. @param changes source texts. Undefined removes a member. */
export function withMembers(object: string, changes: Readonly<Record<string, string | undefined>>): string {
  const parts = splitJson(object, MAX_PARTS);
  const members = new Map<string, string | undefined>();
  for (let i = 0; i < parts.length; i += 2) members.set(parts[i]!, parts[i + 1]);
  for (const name in changes) members.set(`"${name}"`, changes[name]);
  let text = '';
  for (const [key, value] of members) if (value !== undefined) text += `${text && ','}${key}:${value}`;
  return `{${text}}`;
}

/** Empty unless the body is a list of objects, for a batch, or one object. */
export function readResponses(body: Uint8Array, isBatch: boolean): CallResponse[] {
  const whole = decodeText(body);
  const texts = isBatch && whole.startsWith('[') && whole.endsWith(']') ? splitJson(whole, MAX_PARTS) : [whole];
  const responses = texts.map((text) => ({ text, json: outlineJson(shortenList(text), texts.length) }));
  return responses.every((one): one is CallResponse => isObject(one.json)) ? responses : [];
}

/** Outlines a response, or each response of a batch. Returns undefined if the text is not JSON. */
export function outlineResponses(text: string): unknown {
  if (!text.startsWith('[') || text.length <= MAX_WHOLE_LENGTH) return outlineJson(shortenList(text));
  if (!isEnd(text, skipValue(text, 0))) return undefined;
  return splitJson(text, MAX_PARTS).map((one, _, all) => outlineJson(shortenList(one), all.length));
}

/** Finds the response to each id. Calls that share an id cannot be told apart, and get none. @param ids source texts */
export function matchResponses(
  ids: readonly string[],
  responses: readonly CallResponse[],
): (CallResponse | undefined)[] {
  if (ids.length === 1 && responses.length === 1 && responses[0]!.json.id === Number(ids[0])) return [responses[0]];
  const byId = new Map<unknown, CallResponse | undefined>();
  for (const one of responses) byId.set(one.json.id, byId.has(one.json.id) ? undefined : one);
  return ids.map((id) => byId.get(JSON.parse(id)));
}

/** The request with only some calls of its batch. */
export function withCalls(request: ParsedRequest, calls: readonly RpcCall[]): ParsedRequest {
  if (calls.length === request.rpc.calls.length) return request;
  const body = Buffer.from(`[${calls.map(({ text }) => text).join(',')}]`);
  return { ...request, body, rpc: { ...request.rpc, calls, callCount: calls.length } };
}

/** One call of a batch as a request of its own. */
export function withOneCall(request: ParsedRequest, call: RpcCall): ParsedRequest {
  const form = call.method === null ? 'json' : 'json-rpc';
  return { ...request, body: Buffer.from(call.text), rpc: { form, isBatch: false, calls: [call], callCount: 1 } };
}

/** @param answers the responses to the request's calls. @param original provides the headers */
export function joinResponses(
  { rpc }: ParsedRequest,
  answers: Iterable<{ readonly text: string }>,
  original?: HttpResponse,
): HttpResponse {
  const headers = original?.headers.filter(({ name }) => !BODY_HEADER.test(name)) ?? JSON_HEADERS;
  let text = '';
  for (const one of answers) text += text === '' ? one.text : `,${one.text}`;
  return { status: 200, headers, body: Buffer.from(rpc.isBatch ? `[${text}]` : text) };
}

/** @param result source text */
export function formatResult({ id }: RpcCall, result: string): string {
  return `{"jsonrpc":"2.0","id":${id},"result":${result}}`;
}
