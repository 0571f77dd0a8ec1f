import { isHostAllowed, isOriginAllowed } from '#api/origin-check.ts';
import { gatewayError } from '../errors.ts';
import type { IncomingHead } from './client-request.ts';

/** @param origins `gateway.cors_origins` @throws GATEWAY_ORIGIN_DENIED */
export function checkOrigin({ headers }: IncomingHead, origins: readonly string[]): void {
  if (!isOriginAllowed(headers, origins)) throw gatewayError('GATEWAY_ORIGIN_DENIED', `Add ${headers.origin} to it.`);
}

/**
 * Rejects what a foreign page can send without an Origin header. Only requests without an API key need this, because
 * such a page has none.
 * @throws GATEWAY_HOST_DENIED, GATEWAY_ORIGIN_DENIED
 */
export function checkKeylessAccess({ headers }: IncomingHead, origins: readonly string[]): void {
  if (!isHostAllowed(headers, origins)) throw gatewayError('GATEWAY_HOST_DENIED', `The host is ${headers.host}.`);
  const site = headers['sec-fetch-site'];
  // An image, a script or a frame. A link that the user follows is a document.
  const isEmbedded = (site === 'cross-site' || site === 'same-site') && headers['sec-fetch-dest'] !== 'document';
  if (!isEmbedded || headers.origin !== undefined) return;
  const origin = /^[^/]+\/\/[^/]+/.exec(String(headers.referer))?.[0] ?? 'null';
  checkOrigin({ rawHeaders: [], headers: { ...headers, origin } }, origins);
}
