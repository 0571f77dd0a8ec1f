import { filterResponseHeaders } from '#actors/pocket/relay/wire/http-policy.ts';
import { decodeHttpResponse, type HttpHeader, type HttpResponse } from '#chain/relays/relay.ts';

/** Node's HTTP clients fail on a response head of 16 KiB, and Python's on more than 100 headers. */
const MAX_HEADER_BYTES = 15 * 1024;
const MAX_HEADERS = 90;
/** Only a proxy or the connection itself can cause these: Proxy Authentication Required and Misdirected Request. */
const CONNECTION_STATUSES: ReadonlySet<number> = new Set([407, 421]);
const BODILESS_STATUSES: ReadonlySet<number> = new Set([204, 205, 304]);
/** The gateway sets these itself, so a servicer must not forge them. */
const GATEWAY_HEADER = /^(?:access-control-|relay-)/i;
/** A browser that opens a relayed page must not run the servicer's scripts on the gateway's origin. */
const SANDBOX_HEADERS = [
  { name: 'content-security-policy', value: "default-src 'none'; sandbox" },
  { name: 'x-content-type-options', value: 'nosniff' },
];

/** The responses to joined calls share their headers, and arrive together. */
let last: { readonly given: readonly HttpHeader[]; readonly safe: HttpHeader[] | null } | undefined;

/**
 * Turns a servicer's response into one that is safe to send under the gateway's name, once links.ts has rewritten its
 * links. Returns null if there is none.
 */
export function toClientResponse({ status, headers, body }: HttpResponse): HttpResponse | null {
  if (status < 200 || status > 599 || CONNECTION_STATUSES.has(status)) return null;
  if (last?.given !== headers) last = { given: headers, safe: toSafeHeaders(headers) };
  return last.safe && { status, headers: last.safe, body: BODILESS_STATUSES.has(status) ? new Uint8Array() : body };
}

function toSafeHeaders(headers: readonly HttpHeader[]): HttpHeader[] | null {
  const kept = filterResponseHeaders(headers).filter(({ name }) => !GATEWAY_HEADER.test(name));
  const bytes = kept.reduce((sum, { name, value }) => sum + name.length + value.length + ': \r\n'.length, 0);
  return kept.length > MAX_HEADERS || bytes > MAX_HEADER_BYTES ? null : [...kept, ...SANDBOX_HEADERS];
}

/** The length that a response without a body states for its resource. `toClientResponse` drops that header. */
export function findResourceLength({ headers, body }: HttpResponse): string | undefined {
  if (body.length > 0) return undefined;
  return headers.find(({ name, value }) => name === 'content-length' && /^[0-9]{1,15}$/.test(value))?.value;
}

/** Decodes a servicer's response, and makes it safe as `toClientResponse` does. Returns null if it is invalid. */
export function readClientResponse(payload: Uint8Array): { response: HttpResponse; resourceLength?: string } | null {
  try {
    const received = decodeHttpResponse(payload);
    const [response, resourceLength] = [toClientResponse(received), findResourceLength(received)];
    if (response === null) return null;
    return resourceLength === undefined ? { response } : { response, resourceLength };
  } catch {
    return null;
  }
}
