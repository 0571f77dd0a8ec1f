import type { SessionStart } from '#chain/state/relays/session-start.ts';
import { CodedError } from '#runtime/errors.ts';
import type { PreparedTransaction } from '../prepared-transaction.ts';
import type { RelayOverlay } from './relay-overlay.ts';

/**
 * Returns the session if its window for these messages is open. Reports share the window of claims. The transaction
 * must also expire within the window, or it would stay pending after it has become invalid.
 * @throws SESSION_UNKNOWN, WINDOW_CLOSED
 */
export function requireOpenWindow(
  relays: RelayOverlay,
  what: 'claims' | 'reports' | 'proofs',
  sessionHeight: bigint,
  { transaction: { validUntilHeight: until } }: PreparedTransaction,
  height: bigint,
): SessionStart {
  const session = relays.session(sessionHeight);
  if (session === undefined) {
    throw new CodedError('SESSION_UNKNOWN', `no open session started at height ${sessionHeight}`, {
      session: sessionHeight,
    });
  }
  const { claimOpen, claimClose, proofOpen, proofClose } = relays.windowsOf(session);
  const [from, to] = what === 'proofs' ? [proofOpen, proofClose] : [claimOpen, claimClose];
  if (from <= height && height <= to && until <= to) return session;
  const text = `${what} for this session must be in blocks ${from} to ${to}, with a valid_until_height of at most ${to}`;
  throw new CodedError('WINDOW_CLOSED', text, { height, from, to, valid_until_height: until });
}
