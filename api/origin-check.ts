/** The rules by which a node and a gateway keep foreign web pages out. `allowed` is their `cors_origins`. */

/** An IP address, or a name that nobody can register: one without a dot, or one of Docker or Kubernetes. */
const PRIVATE_HOST =
  /^(?:\d+\.\d+\.\d+\.\d+|\[[\da-f:.]+\]|[\w-]+|[\w.-]+\.(?:localhost|docker\.internal|svc|svc\.cluster\.local))(?::\d+)?$/i;
const FORWARDING_HEADERS = ['forwarded', 'via', 'x-forwarded-for', 'x-forwarded-host', 'x-real-ip'];

/** A request's headers, by their names in lower case. */
export type RequestHeaders = Readonly<Record<string, string | string[] | undefined>>;

/**
 * False for a foreign web page. CORS does not apply to WebSockets, and DNS rebinding can make a foreign page look
 * same-origin. Clients other than browsers send no Origin header, or the server's own.
 */
export function isOriginAllowed(headers: RequestHeaders, allowed: readonly string[]): boolean {
  if (headers.origin === undefined) return true;
  const origin = String(headers.origin).toLowerCase();
  if (allowed.some((entry) => entry === '*' || entry.toLowerCase() === origin)) return true;
  const own = parseUrl(`http://${headers.host}`);
  return own !== null && parseUrl(origin)?.host === own.host && isHostAllowed(headers, allowed);
}

/** False for a name that a foreign page may have pointed at this server. That page's GET has no Origin header. */
export function isHostAllowed({ host }: RequestHeaders, allowed: readonly string[]): boolean {
  if (host === undefined || PRIVATE_HOST.test(String(host)) || allowed.includes('*')) return true;
  const name = parseUrl(`http://${host}`)?.hostname;
  return name !== undefined && allowed.some((origin) => parseUrl(origin)?.hostname === name);
}

/** True if a proxy has forwarded the request, so that its address and its Host header say nothing about the client. */
export function isForwarded(headers: RequestHeaders): boolean {
  return FORWARDING_HEADERS.some((name) => headers[name] !== undefined);
}

function parseUrl(text: string): URL | null {
  return URL.canParse(text) ? new URL(text) : null;
}
