import { defineProtocol, message, question } from '../../../runtime/messaging/protocol.ts';

export interface PeerInfo {
  peerId: string;
  /** Validator address from the peer's certificate, hex. Empty until the peer is authenticated. */
  address: string;
  multiaddr: string;
  connected: boolean;
  direction: string;
  /** The peer's advertised addresses, at most 16. The remote address of an inbound connection is not dialable. */
  addresses: string[];
}

/**
 * The p2p actor. It never retries: consensus resends the messages of its round, utility gossips journaled transactions again
 * after a restart, and the caller retries a failed request with another peer.
 */
export const p2pProtocol = defineProtocol('p2p', {
  tell: {
    /** Sends a consensus message (canonical bytes) to all other validators. */
    broadcast: message<{ message: Uint8Array }>('consensus', ['message']),
    /** Sends a consensus message to the validators with these 20-byte addresses. */
    send: message<{ to: readonly Uint8Array[]; message: Uint8Array }>('consensus', ['to', 'message']),
    /** Forwards a verified message to the peers that are not connected to its author, except `from`. */
    relay: message<{ author: Uint8Array; from: Uint8Array; message: Uint8Array }>('consensus', [
      'author',
      'from',
      'message',
    ]),
    /** Gossips admitted transactions (canonical bytes). */
    gossip: message<{ transactions: Uint8Array[] }>('bulk', ['transactions']),
    /** Penalizes a peer that gossiped transactions which fail the stateless checks. An honest node never forwards those. */
    worthless: message<{ peerId: string }>('bulk', ['peerId']),
    /** Penalizes the peer with this address for serving provably false data. Repeating it leads to a ban. */
    accuse: message<{ address: Uint8Array; reason: string }>('sync', ['address', 'reason']),
  },
  ask: {
    /**
     * Sends one canonical SyncRequest to the authenticated peer with this address, which need not be a validator.
     * `patienceMs` is an inactivity timeout, because a response of several megabytes can take longer on a slow link.
     * @throws PEER_UNREACHABLE, PEER_PROTOCOL, DEADLINE_EXCEEDED
     */
    request: question<{ to: Uint8Array; request: Uint8Array; patienceMs: number }, { response: Uint8Array }>(
      'sync',
      65_000,
      ['to', 'request', 'patienceMs'],
      ['response'],
    ),
    peers: question<object, { self: PeerInfo; peers: PeerInfo[] }>('bulk', 5_000, [], ['self', 'peers']),
  },
  emit: {
    /** An undecoded consensus message. `from` is the validator that delivered it, which may have forwarded it for another. */
    consensusMessage: message<{ from: Uint8Array; message: Uint8Array }>('consensus', ['from', 'message']),
    /**
     * Undecoded gossiped transactions. If they came from validators, they are already forwarded and `peerId` is null.
     * Otherwise the listener forwards those that it admits.
     */
    transactions: message<{ transactions: Uint8Array[]; peerId: string | null }>('bulk', ['transactions', 'peerId']),
    /**
     * Peers with consensus streams in both directions: the number of validators, and up to 1,000 authenticated addresses,
     * including those of non-validators.
     */
    connected: message<{ validators: number; addresses: Uint8Array[] }>('control', ['validators', 'addresses']),
    /** The validators whose messages must be forwarded because some peer is not connected to them. */
    wanted: message<{ addresses: Uint8Array[] }>('control', ['addresses']),
  },
  records: [['peerId', 'address', 'multiaddr', 'connected', 'direction', 'addresses']],
});
export type P2pProtocol = typeof p2pProtocol;
