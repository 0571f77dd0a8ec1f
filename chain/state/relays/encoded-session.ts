/**
 * Sessions on their way from persistence to the ledger. Every block reads all open sessions, each has about twenty
 * parameters, and they rarely change. So they travel encoded, and each side converts a session only once.
 */
import { LruMap } from '#wasm/lru.ts';
import { equalBytes } from '../../encoding/hex.ts';
import { decodeSessionStart, encodeSessionStart, type SessionStart } from './session-start.ts';

export interface EncodedSession {
  readonly height: bigint;
  readonly bytes: Uint8Array;
}

/** More open sessions than these are decoded again for each block. */
const KEPT_SESSIONS = 256;

const encoded = new WeakMap<SessionStart, EncodedSession>();
const decoded = new LruMap<bigint, { readonly bytes: Uint8Array; readonly session: SessionStart }>(KEPT_SESSIONS);

export function toEncodedSession(session: SessionStart): EncodedSession {
  return encoded.getOrInsertComputed(session, () => ({ height: session.height, bytes: encodeSessionStart(session) }));
}

/** The result is shared, and must not be changed. */
export function fromEncodedSession({ height, bytes }: EncodedSession): SessionStart {
  const known = decoded.get(height);
  if (known !== undefined && equalBytes(known.bytes, bytes)) return known.session;
  const session = decodeSessionStart(bytes);
  decoded.set(height, { bytes: new Uint8Array(bytes), session });
  return session;
}
