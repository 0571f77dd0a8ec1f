import { CodedError } from '../../../../../runtime/errors.ts';

const IPV4 = /^\d+\.\d+\.\d+\.\d+$/;

/** The Host and Origin headers of a request. */
export interface RequestOrigin {
  readonly host?: string | undefined;
  readonly origin?: string | undefined;
}

/**
 * Rejects foreign web pages. CORS does not apply to WebSockets, and DNS rebinding can make a foreign page look
 * same-origin. Clients other than browsers send no Origin header and are accepted.
 * @param allowed `rpc.cors_origins`
 * @throws ORIGIN_FORBIDDEN
 */
export function checkOrigin({ host, origin }: RequestOrigin, allowed: readonly string[]): void {
  if (origin === undefined || allowed.includes('*') || allowed.includes(origin)) return;
  const isOwn = URL.canParse(origin) && new URL(origin).host === hostOf(host)?.host;
  if (isOwn && isKnown(host, allowed)) return;
  throw forbidden(`Origin ${origin} is not allowed. Add it to rpc.cors_origins.`);
}

/**
 * Protects node diagnostics from DNS rebinding by checking the Host header.
 * @throws ORIGIN_FORBIDDEN
 */
export function checkHost({ host }: RequestOrigin, allowed: readonly string[]): void {
  if (allowed.includes('*') || isKnown(host, allowed)) return;
  throw forbidden(
    `Host ${host} is not allowed. Use the node's IP address, or add the page's origin to rpc.cors_origins.`,
  );
}

/** True for an IP address, a name without a dot (which nobody can register), or the host of an allowed origin. */
function isKnown(host: string | undefined, allowed: readonly string[]): boolean {
  const url = hostOf(host);
  if (url === null) return false;
  const { hostname } = url;
  const isPrivate = IPV4.test(hostname) || hostname.startsWith('[') || !hostname.includes('.');
  return isPrivate || allowed.some((origin) => URL.canParse(origin) && new URL(origin).hostname === hostname);
}

function hostOf(host: string | undefined): URL | null {
  return URL.canParse(`http://${host}`) ? new URL(`http://${host}`) : null;
}

function forbidden(message: string): CodedError {
  return new CodedError('ORIGIN_FORBIDDEN', message);
}
