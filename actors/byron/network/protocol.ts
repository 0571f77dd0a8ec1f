import { defineProtocol, request } from '#runtime/messaging/protocol.ts';

export interface ByronPeer {
  /** `host:port`. For an inbound peer, the source address of its connection. */
  address: string;
  /** cold, dialling, warm (connected) or hot (its chain is followed). */
  phase: string;
  inbound: boolean;
  /** Round-trip time of the last keep-alive, or -1 before the first. */
  round_trip_ms: number;
}

/** Manages node-to-node and node-to-client connections. It runs on its own and requests what it needs from storage. */
export const networkProtocol = defineProtocol('network', {
  ask: {
    /** `listen` is this node's listen address. */
    peers: request<object, { listen: string; peers: ByronPeer[] }>('bulk', 5_000),
  },
});
export type NetworkProtocol = typeof networkProtocol;
