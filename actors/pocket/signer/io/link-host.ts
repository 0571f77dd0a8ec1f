import '../../../../runtime/libp2p/promise-with-resolvers.ts';
import type { ConnectionGater, Libp2p, PrivateKey } from '@libp2p/interface';
import { tcp } from '@libp2p/tcp';
import { createLibp2p } from 'libp2p';
import { createEncrypter } from '../../../../runtime/libp2p/encrypter.ts';
import { createMuxer } from '../../../../runtime/libp2p/muxer.ts';

/** For a dial, the Noise handshake, the negotiation of a stream: far above a slow round trip. */
export const LINK_TIMEOUT_MS = 5_000;
/** One node talks at a time; the rest is for those that come back and those that are refused. */
const MAX_CONNECTIONS = 8;
/** One stream carries all; a second one may come before the end of the first was noticed. */
export const MAX_STREAMS = 2;

export interface LinkHostOptions {
  readonly key: PrivateKey;
  /** Multiaddrs; empty for the end that dials. */
  readonly listen: string[];
  readonly gate: ConnectionGater;
}

/**
 * One end of the connection between a node and its signer: TCP, Noise, one stream, and no service that would tell
 * strangers anything. Noise proves to both ends which peer id the other one has.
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
      // The client of this folder reconnects; two of them would fight.
      reconnectRetries: 0,
    },
  });
}
