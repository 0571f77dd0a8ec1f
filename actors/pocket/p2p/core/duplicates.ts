export interface KnownConnection {
  readonly id: string;
  /** True if this node dialled it. */
  readonly outbound: boolean;
  readonly openedMs: number;
}

/**
 * Connections opened within this time of each other are a simultaneous dial, and both ends see both. A later dial means
 * that the dialler has lost the old connection.
 */
const SIMULTANEOUS_MS = 10_000;

/**
 * Chooses which connection to a peer to keep, so that both ends agree: after a simultaneous dial, the one dialled by
 * the smaller peer id; otherwise the newer one.
 */
export function chooseConnection(self: string, peer: string, connections: readonly KnownConnection[]): string {
  const byAge = [...connections].sort((a, b) => a.openedMs - b.openedMs);
  return byAge.reduce((kept, next) => (prefers(self < peer, kept, next) ? kept : next)).id;
}

function prefers(selfIsSmaller: boolean, older: KnownConnection, newer: KnownConnection): boolean {
  if (older.outbound === newer.outbound) return false;
  if (newer.openedMs - older.openedMs > SIMULTANEOUS_MS) return false;
  return older.outbound === selfIsSmaller;
}

/** A restart or a broken link causes one such dial. Two nodes with one key cause several each second. */
const SHARED_ID_DIALS = 6;
const SHARED_ID_WINDOW_MS = 60_000;

/** Notices that a peer keeps dialling although it is connected: two nodes with one ID displace each other. */
export class SharedIdDetector {
  #dialsMs: readonly number[] = [];

  onDialWhileConnected(nowMs: number): void {
    this.#dialsMs = [...this.#dialsMs, nowMs].slice(-SHARED_ID_DIALS);
  }

  isShared(nowMs: number): boolean {
    return this.#dialsMs.length === SHARED_ID_DIALS && nowMs - this.#dialsMs[0]! <= SHARED_ID_WINDOW_MS;
  }
}
