/** How one end has closed a WebSocket (RFC 6455, section 7). */
export interface SocketClose {
  readonly code: number;
  readonly reason: string;
}

export const NORMAL_CLOSURE = 1_000;
/** No close frame has these codes. They stand for a frame without a code, and for an end without a frame. */
export const NO_STATUS = 1_005;
export const ABNORMAL_CLOSURE = 1_006;
export const MAX_REASON_BYTES = 123;

/** True for the codes that a close frame may have. */
export function isCloseCode(code: number): boolean {
  return (code >= 1_000 && code <= 1_003) || (code >= 1_007 && code <= 1_014) || (code >= 3_000 && code <= 4_999);
}

/** Returns an empty reason for one that a close frame cannot carry. */
export function decodeCloseReason(bytes: Uint8Array): string {
  const reason = Buffer.from(bytes).toString();
  return Buffer.byteLength(reason) <= MAX_REASON_BYTES ? reason : '';
}
