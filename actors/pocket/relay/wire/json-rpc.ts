import { isEnd, skipValue } from '#chain/encoding/json-scan.ts';
import type { HttpRequest } from '#chain/relays/relay.ts';
import {
  countValues,
  decodeText,
  hasMoreValues,
  isObject,
  MAX_JSON_VALUES,
  parseJson,
  splitJson,
  VALUE_BYTES,
} from './json-text.ts';

/** The most calls in a batch that can be configured. A longer batch is not parsed. */
export const MAX_BATCH_CALLS = 10_000;
/** A call has four members. An object with more than this many is not examined. */
const MAX_MEMBERS = 256;
/** The same for a call whose params are not parsed. Nothing else bounds the work on a batch of them. */
const MAX_UNPARSED_MEMBERS = 16;
const PRINTABLE_ASCII = /^[!-~]+$/;
/** Go matches keys in any letter case, which includes the long s, and others ignore whatever is not a letter. */
const LOOKALIKES = { method: toLookalike('method'), params: toLookalike('params') } as const;
/** Some servers run a message only if it is an object. Others also unwrap nested arrays. */
const NO_METHOD = { method: null, params: undefined, paramsText: null, otherMembers: '', id: undefined } as const;

/** One message of a JSON body: the whole body, or an element of a batch. */
export interface RpcCall {
  /** Null if the message is not a call. */
  readonly method: string | null;
  /** Undefined if there are none, or too many values to parse. */
  readonly params: unknown;
  /** The source text of the params. Null if they are not parsed, or if another JSON parser could find others. */
  readonly paramsText: string | null;
  /** The source text of the members besides the id, the method and the params. */
  readonly otherMembers: string;
  /** The id's source text, so that large numbers stay exact. Undefined for a notification. */
  readonly id: string | undefined;
  /** True if another JSON parser could find another method, for example because of a duplicate key. */
  readonly isAmbiguous: boolean;
  /** The message's source text. */
  readonly text: string;
}

export interface RpcBody {
  /** `json` has no calls. `opaque` is not JSON, or too long a batch. */
  readonly form: 'empty' | 'json-rpc' | 'json' | 'opaque';
  readonly isBatch: boolean;
  /** Empty unless the form is `json-rpc` or `json`. */
  readonly calls: readonly RpcCall[];
  /** What the request counts as in limits: at least 1, and at most one more than the largest possible limit. */
  readonly callCount: number;
}

/** A client's request and the calls in its body. */
export interface ParsedRequest extends HttpRequest {
  readonly rpc: RpcBody;
}

/** Counts memory towards a limit until the request ends. It throws if there is no room. */
export type Reserve = (bytes: number) => void;

export function parseRequest({ method, path, headers, body }: HttpRequest, reserve?: Reserve): ParsedRequest {
  return { method, path, headers, body, rpc: parseRpcBody(body, reserve) };
}

/** A POST to the root of a service, for a WebSocket message or a call of the gateway's own. */
export function toRpcRequest(body: Uint8Array, reserve?: Reserve): ParsedRequest {
  const headers = [{ name: 'content-type', value: 'application/json' }];
  return parseRequest({ method: 'POST', path: '/', headers, body }, reserve);
}

/**
 * The content type is ignored, as many servers ignore it.
 * @param reserve is asked for the memory of values before they are built. Nothing else throws.
 */
export function parseRpcBody(body: Uint8Array, reserve?: Reserve): RpcBody {
  if (body.length === 0) return { form: 'empty', isBatch: false, calls: [], callCount: 1 };
  const text = decodeText(body);
  const isBatch = text.startsWith('[');
  // Elements are counted even in invalid JSON, because some servers ignore whatever follows the first value.
  const texts = isBatch ? splitJson(text, MAX_BATCH_CALLS + 1) : [text];
  const callCount = Math.max(1, texts.length);
  const calls = callCount > MAX_BATCH_CALLS ? undefined : parseCalls(text, texts, reserve);
  if (calls === undefined) return { form: 'opaque', isBatch, calls: [], callCount };
  return { form: calls.some(({ method }) => method !== null) ? 'json-rpc' : 'json', isBatch, calls, callCount };
}

/** Returns undefined if the text is not JSON. @param texts its messages */
function parseCalls(text: string, texts: readonly string[], reserve: Reserve | undefined): RpcCall[] | undefined {
  if (!hasMoreValues(text, MAX_JSON_VALUES)) {
    reserve?.(VALUE_BYTES * countValues(text));
    const json = parseJson(text);
    if (json === undefined) return undefined;
    const values: unknown[] = Array.isArray(json) ? json : [json];
    return values.map((value, i) => toCall(value, texts[i]!));
  }
  if (!isEnd(text, skipValue(text, 0))) return undefined;
  let room = MAX_JSON_VALUES;
  return texts.map((one) => {
    const values = countValues(one, room);
    if (values > room) return toUnparsedCall(one);
    room -= values;
    reserve?.(VALUE_BYTES * values);
    return toCall(JSON.parse(one), one);
  });
}

/** Reads only what method lists and responses need. @param text valid JSON */
function toUnparsedCall(text: string): RpcCall {
  if (!text.startsWith('{')) return { ...NO_METHOD, isAmbiguous: true, text };
  const parts = splitJson(text, 2 * MAX_UNPARSED_MEMBERS + 1);
  const at = parts.findLastIndex((key, i) => i % 2 === 0 && key === '"method"');
  const method: unknown = at >= 0 && parts[at + 1]?.startsWith('"') ? JSON.parse(parts[at + 1]!) : null;
  const call = toCall({ method }, text, parts);
  const isAmbiguous = call.isAmbiguous || parts.length > 2 * MAX_UNPARSED_MEMBERS;
  return { ...call, paramsText: null, otherMembers: '', isAmbiguous };
}

/** @param members the alternating keys and values of the text, if it has been split already */
function toCall(value: unknown, text: string, members?: readonly string[]): RpcCall {
  if (!isObject(value)) return { ...NO_METHOD, isAmbiguous: Array.isArray(value), text };
  const method = typeof value.method === 'string' ? value.method : null;
  const parts = members ?? splitJson(text, 2 * MAX_MEMBERS + 1);
  let id: string | undefined;
  let methodKeys = 0;
  let otherMembers = '';
  let paramsText: string | null | undefined;
  for (let i = 0; i + 1 < parts.length; i += 2) {
    const key = parts[i]!;
    const member = parts[i + 1]!;
    const name = readKey(key);
    if (name === 'id') id = member[0] === '[' || member[0] === '{' ? 'null' : member;
    else if (name === 'method') methodKeys++;
    else if (name === 'params') paramsText = paramsText === undefined && key === '"params"' ? member : null;
    else otherMembers += `${key}:${member},`;
  }
  const isPlain = method === null ? methodKeys === 0 : methodKeys === 1 && PRINTABLE_ASCII.test(method);
  if (paramsText === undefined) paramsText = '[]';
  return {
    method,
    params: value.params,
    paramsText,
    otherMembers,
    id,
    isAmbiguous: !isPlain || parts.length > 2 * MAX_MEMBERS,
    text,
  };
}

/** The member that some server could take a key for. C parsers end a string at NUL. */
function readKey(keyText: string): 'id' | 'method' | 'params' | undefined {
  if (keyText === '"jsonrpc"') return undefined;
  if (keyText === '"id"') return 'id';
  if (keyText === '"method"') return 'method';
  if (keyText === '"params"') return 'params';
  const [key = ''] = String(JSON.parse(keyText)).toLowerCase().split('\0', 1);
  if (LOOKALIKES.method.test(key)) return 'method';
  return LOOKALIKES.params.test(key) ? 'params' : undefined;
}

function toLookalike(word: string): RegExp {
  return new RegExp(['^', ...word, '$'].join('[^a-zſ]*').replace('s', '[sſ]'));
}

/** The source text of a JSON-RPC response. @param id the source text of the call's id */
export function formatRpcResponse(
  id: string,
  fields: { readonly result: unknown } | { readonly error: unknown },
): string {
  return `{"jsonrpc":"2.0","id":${id},${JSON.stringify(fields).slice(1)}`;
}

/** The source text of each element of a batch. */
export function splitBatch(text: string): string[] {
  return splitJson(text, MAX_BATCH_CALLS);
}

/** The text of a call that the gateway makes by itself. */
export function formatRpcCall(method: string | null, params: unknown): string {
  return JSON.stringify({ jsonrpc: '2.0', id: 1, method, params });
}
