import { CodedError } from '#runtime/errors.ts';

/** A protocol violation. It closes only that peer's connection. */
export function protocolViolation(what: string): CodedError {
  return new CodedError('PEER_PROTOCOL', `the peer sent ${what}`);
}

/** A chain that this node cannot follow. @param backoffMs time before the peer is dialled again */
export function chainError(what: string, backoffMs: number): CodedError {
  return new CodedError('PEER_CHAIN', what, { rest_ms: backoffMs });
}
