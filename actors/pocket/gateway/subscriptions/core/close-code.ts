/** WebSocket close codes (RFC 6455, section 7.4, and the IANA registry). */
export const CLOSE = {
  NORMAL: 1000,
  POLICY_VIOLATION: 1008,
  /** The client should connect again. */
  SERVICE_RESTART: 1012,
  TRY_AGAIN_LATER: 1013,
} as const;

const NO_STATUS = 1005;

/** The code for a client whose backend socket has ended. @param backendCode undefined unless the backend closed it */
export function toClientCloseCode(backendCode: number | undefined): number {
  if (backendCode === undefined) return CLOSE.SERVICE_RESTART;
  if (backendCode === NO_STATUS) return CLOSE.NORMAL;
  const isRegistered = (backendCode >= 1000 && backendCode <= 1003) || (backendCode >= 1007 && backendCode <= 1014);
  return isRegistered || (backendCode >= 3000 && backendCode <= 4999) ? backendCode : CLOSE.SERVICE_RESTART;
}
