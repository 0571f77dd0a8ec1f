import { CodedError } from '#runtime/errors.ts';

/** The longest lifetime of a stream certificate, 30 days. It limits how long a stolen node key is useful. */
const MAX_LIFE_MS = 30 * 24 * 3_600_000;
/** libp2p peer ids in base58 or base32: letters and digits, 52 or 59 of them for an Ed25519 key. */
const PEER_ID = /^[0-9A-Za-z]{1,128}$/;

/** @throws CodedError CERTIFICATE_INVALID */
export function checkCertificateRequest(peerId: string, expiresMs: number, nowMs: number): void {
  if (typeof peerId !== 'string' || !PEER_ID.test(peerId)) {
    throw new CodedError('CERTIFICATE_INVALID', 'The peer id of the requested certificate is malformed.');
  }
  if (!Number.isSafeInteger(expiresMs) || expiresMs <= nowMs || expiresMs > nowMs + MAX_LIFE_MS) {
    throw new CodedError(
      'CERTIFICATE_INVALID',
      `A certificate must expire between now and ${MAX_LIFE_MS / 86_400_000} days from now; check the clock of this machine.`,
      { expires_ms: expiresMs, now_ms: nowMs },
    );
  }
}
