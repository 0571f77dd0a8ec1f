import type { ConnectionGater, MultiaddrConnection } from '@libp2p/interface';

/**
 * Limits on pending handshakes, per host and in total. Nodes that share an address (behind a proxy, or on one machine)
 * dial only a few at a time, and each handshake takes a few round trips.
 */
const MAX_PENDING_PER_HOST = 16;
export const MAX_PENDING = 64;

export interface GaterEvents {
  banned(peerId: string): boolean;
  /** False for a peer that may not connect to this node. */
  admitsInbound(peerId: string): boolean;
  /** An inbound connection began. */
  arrived(): void;
  /** An inbound connection ended before it was encrypted and multiplexed. */
  upgradeFailed(host: string): void;
  tooManyPending(host: string): void;
}

/**
 * Tracks inbound connections from their first byte, which libp2p does not report. At the limit it evicts the oldest
 * pending connection of the host with the most, so silent clients cannot lock others out.
 */
export function createConnectionGater(events: GaterEvents): ConnectionGater {
  /** In arrival order. */
  const pending = new Map<MultiaddrConnection, string>();
  const ofHost = (host: string): MultiaddrConnection[] =>
    [...pending].flatMap(([connection, from]) => (from === host ? [connection] : []));
  const makeRoom = (host: string): void => {
    const [oldest] = ofHost(host);
    if (oldest === undefined) return;
    pending.delete(oldest);
    events.tooManyPending(host);
    oldest.abort(new Error('too many half-open connections'));
  };
  return {
    denyInboundConnection(connection) {
      events.arrived();
      const host = hostOf(connection);
      if (ofHost(host).length >= MAX_PENDING_PER_HOST) makeRoom(host);
      if (pending.size >= MAX_PENDING) makeRoom(mostFrequent([...pending.values()]));
      pending.set(connection, host);
      connection.addEventListener('close', () => {
        if (pending.delete(connection)) events.upgradeFailed(host);
      });
      return false;
    },
    denyInboundEncryptedConnection: (peerId) =>
      events.banned(peerId.toString()) || !events.admitsInbound(peerId.toString()),
    denyInboundUpgradedConnection(_peerId, connection) {
      pending.delete(connection);
      return false;
    },
    denyDialPeer: (peerId) => events.banned(peerId.toString()),
    // Set explicitly, so that a change of libp2p's default has no effect.
    denyDialMultiaddr: () => false,
  };
}

function hostOf(connection: MultiaddrConnection): string {
  return connection.remoteAddr.getComponents()[0]?.value ?? '';
}

function mostFrequent(hosts: readonly string[]): string {
  const counts = new Map<string, number>();
  for (const host of hosts) counts.set(host, (counts.get(host) ?? 0) + 1);
  return [...counts].reduce((a, b) => (b[1] > a[1] ? b : a))[0];
}
