import { isCloseCode, NO_STATUS, type SocketClose } from '#actors/pocket/relay/wire/socket-close.ts';
import type { SocketEnd } from '../../transport/types.ts';

/** WebSocket close codes (RFC 6455, section 7.4, and the IANA registry). */
export const CLOSE = {
  POLICY_VIOLATION: 1008,
  /** The client should connect again. */
  SERVICE_RESTART: 1012,
  TRY_AGAIN_LATER: 1013,
} as const;

const FIRST_APPLICATION_CODE = 3000;

/** The close for a client whose backend socket has ended: the backend's own, if it sent one. */
export function toClientClose({ reason, closeCode = 0, closeReason = '' }: SocketEnd): SocketClose {
  if (closeCode === NO_STATUS || isCloseCode(closeCode)) return { code: closeCode, reason: closeReason };
  return { code: CLOSE.SERVICE_RESTART, reason };
}

/** True if the backend has turned the client away, and has not merely stopped or dropped an idle socket. */
export function isRejection({ closeCode = 0 }: SocketEnd): boolean {
  return closeCode === CLOSE.POLICY_VIOLATION || closeCode >= FIRST_APPLICATION_CODE;
}
