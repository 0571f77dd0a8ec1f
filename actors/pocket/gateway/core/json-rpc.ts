import type { HttpHeader, HttpRequest, HttpResponse } from '../../chain/relays/relay.ts';

/** JSON-RPC methods that change state and must not run twice. */
const WRITE_METHODS = /(?:^|_)(?:send|submit|broadcast|sign|commit)/i;
const SAFE_HTTP_METHODS: ReadonlySet<string> = new Set(['GET', 'HEAD', 'OPTIONS']);
/** A parsed value takes up to 60 bytes of heap for 3 bytes of text. A body with more values is forwarded unparsed. */
const MAX_JSON_VALUES = 2_000_000;
const COMMA = 0x2c;
const OPEN_BRACKET = 0x5b;
const OPEN_BRACE = 0x7b;

type JsonObject = Readonly<Record<string, unknown>>;

/** What the gateway needs to know about a request to retry it and to validate the response. */
export interface RequestKind {
  /** True if running the request twice does no harm. */
  readonly isRepeatable: boolean;
  /** The ids of its JSON-RPC calls as JSON text; null if it is not JSON-RPC. Notifications have no id. */
  readonly ids: readonly string[] | null;
}

export function classifyRequest({ method, body }: HttpRequest): RequestKind {
  const calls = method === 'POST' && !hasTooManyValues(body) ? parseCalls(body) : null;
  if (calls === null) return { isRepeatable: SAFE_HTTP_METHODS.has(method), ids: null };
  const isRepeatable = calls.every((call) => typeof call.method === 'string' && !WRITE_METHODS.test(call.method));
  return { isRepeatable, ids: idsOf(calls) };
}

/** Returns what is wrong with a response, or null if it answers the request. Never throws. */
export function findResponseFault({ ids }: RequestKind, { status, headers, body }: HttpResponse): string | null {
  if (status >= 500) return `status ${status}`;
  // A service that rejects a request with 4xx may do so in any format.
  if (ids === null || ids.length === 0 || status >= 400) return null;
  if (headers.some(isCompression)) return 'the response is compressed, so it cannot be validated';
  if (hasTooManyValues(body)) return null;
  const json = parseJson(body);
  // A single error may answer a whole batch.
  if (isObject(json) && json.error !== undefined && json.error !== null) return null;
  const responses: unknown[] = Array.isArray(json) ? json : [json];
  if (!responses.every(isObject)) return 'the response is not JSON-RPC';
  const isMatch = idsOf(responses).sort().join() === [...ids].sort().join();
  return isMatch ? null : 'the response has the ids of other calls';
}

function isCompression({ name, value }: HttpHeader): boolean {
  return name.toLowerCase() === 'content-encoding' && value.toLowerCase() !== 'identity';
}

function parseCalls(body: Uint8Array): JsonObject[] | null {
  const json = parseJson(body);
  const calls: unknown[] = Array.isArray(json) ? json : [json];
  return calls.length > 0 && calls.every(isObject) && calls.every((call) => 'method' in call) ? calls : null;
}

/** Objects and arrays are not valid ids. They are not serialized, because deep nesting would overflow the stack. */
function idsOf(messages: readonly JsonObject[]): string[] {
  return messages.flatMap(({ id }) => {
    if (id === undefined) return [];
    return typeof id === 'object' && id !== null ? '{}' : JSON.stringify(id);
  });
}

function isObject(value: unknown): value is JsonObject {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** Counts an upper bound without parsing. */
function hasTooManyValues(body: Uint8Array): boolean {
  if (body.length <= MAX_JSON_VALUES) return false;
  let values = 0;
  for (let i = 0; i < body.length && values <= MAX_JSON_VALUES; i++) {
    if (body[i] === COMMA || body[i] === OPEN_BRACKET || body[i] === OPEN_BRACE) values++;
  }
  return values > MAX_JSON_VALUES;
}

function parseJson(body: Uint8Array): unknown {
  try {
    return JSON.parse(new TextDecoder().decode(body));
  } catch {
    return undefined;
  }
}
