import { isOriginAllowed } from '#api/origin-check.ts';
import type { IncomingHead } from './client-request.ts';

/** Browsers cap this at two hours or more. */
const PREFLIGHT_MAX_AGE_S = 7_200;

export function isPreflight({ method, headers }: IncomingHead): boolean {
  return method === 'OPTIONS' && headers['access-control-request-method'] !== undefined;
}

/** The CORS headers of any response, as alternating names and values. Cookies are never allowed. */
export function corsHeaders(incoming: IncomingHead, origins: readonly string[]): string[] {
  const { origin, 'access-control-request-headers': requested } = incoming.headers;
  const isOpen = origins.includes('*');
  const headers = isOpen ? [] : ['vary', 'origin'];
  if (!isOpen && (origin === undefined || !isOriginAllowed(incoming.headers, origins))) return headers;
  headers.push('access-control-allow-origin', isOpen ? '*' : String(origin));
  if (!isPreflight(incoming)) return [...headers, 'access-control-expose-headers', '*'];
  headers.push('access-control-allow-methods', 'GET, HEAD, POST, PUT, PATCH, DELETE, OPTIONS');
  // A wildcard would not cover `authorization`.
  headers.push('access-control-allow-headers', String(requested ?? 'authorization, content-type, x-api-key'));
  return [...headers, 'access-control-max-age', String(PREFLIGHT_MAX_AGE_S)];
}
