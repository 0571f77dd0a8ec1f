import type { ConnectionGater, Libp2p, PrivateKey } from '@libp2p/interface';
import { tcp } from '@libp2p/tcp';
import { createLibp2p } from 'libp2p';
import { createEncrypter } from '#runtime/io/libp2p/encrypter.ts';
import { createMuxer } from '#runtime/io/libp2p/muxer.ts';

/** The timeout for dialing, the Noise handshake and stream negotiation. It far exceeds a slow round trip. */
export const LINK_TIMEOUT_MS = 5_000;
/** Peers accept four nodes of a validator. The other slots are for reconnecting and rejected peers. */
const MAX_CONNECTIONS = 8;
/** One stream carries everything, but a second may open before the first is noticed to have closed. */
export const MAX_STREAMS = 2;

export interface LinkHostOptions {
  readonly key: PrivateKey;
  /** Multiaddrs; empty for the end that dials. */
  readonly listen: string[];
  readonly gate: ConnectionGater;
}

/**
 * One end of the connection between a node and its signer: TCP, Noise and one stream, with no service that reveals
 * anything to unknown peers. Noise authenticates both peer IDs.
 */
export function createLinkHost({ key, listen, gate }: LinkHostOptions): Promise<Libp2p> {
  return createLibp2p({
    start: false,
    privateKey: key,
    addresses: { listen },
    transports: [tcp({ maxConnections: MAX_CONNECTIONS })],
    connectionEncrypters: [createEncrypter()],
    streamMuxers: [createMuxer(MAX_STREAMS)],
    connectionGater: gate,
    connectionManager: {
      maxConnections: MAX_CONNECTIONS,
      maxIncomingPendingConnections: MAX_CONNECTIONS,
      inboundConnectionThreshold: MAX_CONNECTIONS,
      inboundUpgradeTimeout: LINK_TIMEOUT_MS,
      dialTimeout: LINK_TIMEOUT_MS,
      inboundStreamProtocolNegotiationTimeout: LINK_TIMEOUT_MS,
      outboundStreamProtocolNegotiationTimeout: LINK_TIMEOUT_MS,
      // RemoteClient reconnects by itself, and a second mechanism would conflict with it.
      reconnectRetries: 0,
    },
  });
}
