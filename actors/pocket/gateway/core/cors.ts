import type { IncomingHead } from './client-request.ts';

/** Browsers cap this at two hours or more. */
const PREFLIGHT_MAX_AGE_S = 7_200;

/** A request without an origin is not from a web page, and is always allowed. @param origins `gateway.cors_origins` */
export function isOriginAllowed({ headers }: IncomingHead, origins: readonly string[]): boolean {
  if (headers.origin === undefined) return true;
  const origin = String(headers.origin).toLowerCase();
  return origins.some((entry) => entry === '*' || entry.toLowerCase() === origin);
}

export function isPreflight({ method, headers }: IncomingHead): boolean {
  return method === 'OPTIONS' && headers['access-control-request-method'] !== undefined;
}

/** The CORS headers of any response, as alternating names and values. Cookies are never allowed. */
export function corsHeaders(incoming: IncomingHead, origins: readonly string[]): string[] {
  const { origin, 'access-control-request-headers': requested } = incoming.headers;
  const isOpen = origins.includes('*');
  const headers = isOpen ? [] : ['vary', 'origin'];
  if (!isOpen && (origin === undefined || !isOriginAllowed(incoming, origins))) return headers;
  headers.push('access-control-allow-origin', isOpen ? '*' : String(origin));
  if (!isPreflight(incoming)) return [...headers, 'access-control-expose-headers', '*'];
  headers.push('access-control-allow-methods', 'GET, HEAD, POST, PUT, PATCH, DELETE, OPTIONS');
  // A wildcard would not cover `authorization`.
  headers.push('access-control-allow-headers', String(requested ?? 'authorization, content-type, x-api-key'));
  return [...headers, 'access-control-max-age', String(PREFLIGHT_MAX_AGE_S)];
}
