import type { HttpHeader, HttpRequest } from '#chain/relays/relay.ts';

/**
 * The HTTP requests and headers that gateways and servicers forward. This is local policy, not a consensus rule: a
 * proof contains only the hash of a relay's payload.
 */

/** Not CONNECT, which opens a tunnel, and not TRACE, which would echo the operator's credentials. */
const METHODS: ReadonlySet<string> = new Set(['GET', 'HEAD', 'POST', 'PUT', 'PATCH', 'DELETE', 'OPTIONS']);

/** With the query. A gateway accepts no more than this in the whole request head. */
const MAX_PATH_LENGTH = 32 * 1024;
/** Every proxy in front of a backend may decode the path once more. A path that is encoded more deeply is rejected. */
const MAX_DECODING_ROUNDS = 4;
/** Most paths have no dot and no escape, and need no decoding. */
const PLAIN_PATH = /^[\w/-]*$/;
const ESCAPES = /(?:%[0-9a-f]{2})+|%u[0-9a-f]{4}/gi;
/** Overlong UTF-8, which lenient decoders turn into ASCII: `%c0%ae` becomes a dot. */
const OVERLONG_UTF8 = /%c[01]|%e0%[89]|%f0%8|%f[8c]%8/i;
/** A segment of dots. Servers variously strip whitespace and control characters, and stop at `;`, `?`, `#` or NUL. */
const DOT_SEGMENT = /[/\\][\s\p{Cc}]*\.[.\s\p{Cc}]*(?:[/\\;?#\p{Cc}]|$)/u;
const UTF8 = /* @__PURE__ */ new TextDecoder();

/** Headers that describe one connection or the framing of one message (RFC 9110, section 7.6.1). */
const HOP_BY_HOP = ['connection', 'keep-alive', 'te', 'trailer', 'transfer-encoding', 'upgrade', 'content-length'];

/** Names that are read from one `Connection` header. */
const MAX_CONNECTION_OPTIONS = 64;

const BLOCKED_REQUEST_HEADERS: ReadonlySet<string> = new Set([
  ...HOP_BY_HOP,
  ...['expect', 'http2-settings', 'cookie', 'authorization'],
  // Methods and prices are read from the body as it is, so a backend must not decompress it.
  'content-encoding',
  // Frameworks and proxies let these override the method, the path, the host or the client's address.
  ...['x-http-method', 'x-http-method-override', 'x-method-override', 'x-rewrite-url', 'x-middleware-subrequest'],
  ...['host', 'x-host', 'x-http-host-override', 'forwarded', 'proxy'],
  ...['x-real-ip', 'x-client-ip', 'true-client-ip', 'cf-connecting-ip'],
]);
const BLOCKED_REQUEST_PREFIXES = /^(?:proxy-|x-forwarded|x-original-|x-envoy-)/;

const BLOCKED_RESPONSE_HEADERS: ReadonlySet<string> = new Set([
  ...HOP_BY_HOP,
  ...['host', 'cookie', 'authorization'],
  // Clients apply these to the gateway's whole origin.
  ...['set-cookie', 'set-cookie2', 'clear-site-data', 'www-authenticate', 'access-control-allow-credentials'],
  ...['alt-svc', 'strict-transport-security', 'service-worker-allowed', 'refresh'],
  ...['nel', 'report-to', 'reporting-endpoints', 'x-content-type-options'],
  // A reverse proxy in front of the gateway would serve a local file or an internal URL.
  ...['x-sendfile', 'x-sendfile2', 'x-lighttpd-send-file', 'x-reproxy-url', 'x-reproxy-file'],
]);
const BLOCKED_RESPONSE_PREFIXES = /^(?:proxy-|x-accel-|x-envoy-|content-security-policy|public-key-pins)/;

/** The response headers that contain links. */
export const LINK_HEADER = /^(?:link|location|content-location|operation-location)$/i;
/** One entry of a `link` header: its target and its parameters. */
const LINK_ENTRY = /<([^<>]*)>((?:[^,"]|"[^"]*")*)/g;
/** These describe the exact bytes of a body, and are wrong once it is compressed, decompressed or masked. */
export const BYTE_HEADER = /^(?:content-encoding|content-md5|digest|content-digest|repr-digest)$/i;

/** Returns why a request must not be forwarded, or null if it may be. */
export function findRequestProblem({ method, path }: Pick<HttpRequest, 'method' | 'path'>): string | null {
  if (!METHODS.has(method)) return `The method must be one of ${[...METHODS].join(', ')}.`;
  if (path.length > MAX_PATH_LENGTH) return `The path must not be longer than ${MAX_PATH_LENGTH} characters.`;
  if (PLAIN_PATH.test(path)) return null;
  if (path.includes('#')) return 'The path must not contain a fragment (#).';
  if (canLeavePrefix(path.split('?', 1)[0]!)) return 'The path must not contain a "." or ".." segment in any encoding.';
  return null;
}

/** The request headers that may reach a backend. */
export function filterRequestHeaders(headers: readonly HttpHeader[]): HttpHeader[] {
  return filterHeaders(headers, BLOCKED_REQUEST_HEADERS, BLOCKED_REQUEST_PREFIXES);
}

/** The response headers that may reach a gateway's client. */
export function filterResponseHeaders(headers: readonly HttpHeader[]): HttpHeader[] {
  return filterHeaders(headers, BLOCKED_RESPONSE_HEADERS, BLOCKED_RESPONSE_PREFIXES);
}

/** Returns the new value of a LINK_HEADER, or null if `rewrite` removes all its links. @param name in lower case */
export function rewriteLinks(name: string, value: string, rewrite: (link: string) => string | null): string | null {
  if (name !== 'link') return rewrite(value);
  const entries = [...value.matchAll(LINK_ENTRY)].flatMap(([, target, parameters]) => {
    const link = rewrite(target!);
    return link === null ? [] : `<${link}>${parameters}`;
  });
  return entries.length === 0 ? null : entries.join(', ');
}

/** The name under which headers are compared. CGI-style servers do not distinguish `_` and `.` from `-`. */
export function normalizeHeaderName(name: string): string {
  const lowerCase = name.toLowerCase();
  return lowerCase.includes('_') || lowerCase.includes('.') ? lowerCase.replace(/[_.]/g, '-') : lowerCase;
}

function filterHeaders(headers: readonly HttpHeader[], names: ReadonlySet<string>, prefixes: RegExp): HttpHeader[] {
  const kept: HttpHeader[] = [];
  // `Connection` lists further headers that belong to this connection only. Usually it lists `keep-alive`.
  const listed: string[] = [];
  for (const header of headers) {
    const key = normalizeHeaderName(header.name);
    if (key === 'connection' && !names.has(header.value))
      listed.push(...header.value.split(',', MAX_CONNECTION_OPTIONS));
    if (!names.has(key) && !prefixes.test(key)) kept.push(header);
  }
  if (listed.length === 0) return kept;
  const dropped = new Set(listed.map((name) => normalizeHeaderName(name.trim())));
  return kept.filter(({ name }) => !dropped.has(normalizeHeaderName(name)));
}

/** True if some server could find a dot segment in the path, however often it decodes it. */
function canLeavePrefix(path: string): boolean {
  let text = path;
  for (let round = 0; round <= MAX_DECODING_ROUNDS; round++) {
    if (DOT_SEGMENT.test(text) || OVERLONG_UTF8.test(text)) return true;
    // NFKC maps look-alikes such as the fullwidth dot to ASCII, as some servers do.
    const decoded = text.replace(ESCAPES, decodeEscapes).normalize('NFKC');
    if (decoded === text) return false;
    text = decoded;
  }
  return true;
}

function decodeEscapes(escapes: string): string {
  if (/^%u/i.test(escapes)) return String.fromCharCode(Number.parseInt(escapes.slice(2), 16));
  return UTF8.decode(Uint8Array.from(escapes.slice(1).split('%'), (hex) => Number.parseInt(hex, 16)));
}
