import { isForwarded, isHostAllowed, isOriginAllowed, type RequestHeaders } from '#api/origin-check.ts';
import { CodedError } from '#runtime/errors.ts';

/** Rejects foreign web pages. @param allowed `rpc.cors_origins` @throws ORIGIN_FORBIDDEN */
export function checkOrigin(headers: RequestHeaders, allowed: readonly string[]): void {
  if (!isOriginAllowed(headers, allowed))
    throw forbidden(`Origin ${headers.origin} is not allowed. Add it to rpc.cors_origins.`);
}

/** Keeps node diagnostics from the clients of a proxy, and from DNS rebinding. @throws ORIGIN_FORBIDDEN */
export function checkDiagnosticAccess(headers: RequestHeaders, allowed: readonly string[]): void {
  if (isForwarded(headers))
    throw forbidden("Diagnostics are not served through a proxy. Use the node's own port, such as through ssh -L.");
  if (isHostAllowed(headers, allowed)) return;
  throw forbidden(
    `Host ${headers.host} is not allowed. Use the node's IP address, or add the page's origin to rpc.cors_origins.`,
  );
}

function forbidden(message: string): CodedError {
  return new CodedError('ORIGIN_FORBIDDEN', message);
}
