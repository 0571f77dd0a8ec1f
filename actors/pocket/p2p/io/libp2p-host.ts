import '../../../../runtime/libp2p/promise-with-resolvers.ts';
import { createHash } from 'node:crypto';
import { type GossipSub, gossipsub, StrictNoSign } from '@libp2p/gossipsub';
import { type Identify, identify } from '@libp2p/identify';
import type { ConnectionGater, Libp2p, PrivateKey } from '@libp2p/interface';
import { tcp } from '@libp2p/tcp';
import { createLibp2p } from 'libp2p';
import { createEncrypter } from '../../../../runtime/libp2p/encrypter.ts';
import { listenError } from '../../../../runtime/libp2p/listen-error.ts';
import { createMuxer } from '../../../../runtime/libp2p/muxer.ts';
import type { P2pConfig } from '../config.ts';
import { dialableFrom } from '../core/reach.ts';
import { MAX_PENDING } from './connections/gater.ts';

export type Host = Libp2p<{ identify: Identify; pubsub: GossipSub }>;

/** Time for an inbound connection to complete the libp2p handshake: far above a slow round trip. */
const NEGOTIATION_TIMEOUT_MS = 10_000;
/** Time to connect to one address and complete the libp2p handshake. */
const ADDRESS_TIMEOUT_MS = 6_000;
/** Addresses tried in one dial. A /dnsaddr name resolves to several, and libp2p tries them in turn. */
const MAX_ADDRESSES_PER_DIAL = 25;
/** Ping interval, and the time a peer has to respond. */
const PING_MS = 10_000;
export const PATIENCE_MS = 20_000;
/** All validators of a localnet dial from one address within one second, and again after a restart. */
const DIALS_PER_HOST_AND_SECOND = 256;
/** Headroom above the limits that the gater and the connection manager enforce by eviction. This is the hard limit. */
const SPARE_CONNECTIONS = 4 * MAX_PENDING;
/** Streams per connection. Consensus, gossip, sync, identify and pings together need about a dozen. */
const MAX_STREAMS = 64;
/** Gossip buffered for one slow peer before its stream is reset. */
export const GOSSIP_BUFFER_BYTES = 4 * 1024 * 1024;
/** Largest gossipsub message. Some nodes answer a request for several batches with a single message. */
const MAX_GOSSIP_BYTES = 4 * 1024 * 1024;
/** Deduplication window: longer than any path through the network. */
const GOSSIP_SEEN_MS = 60_000;

export interface HostOptions {
  readonly config: P2pConfig;
  readonly key: PrivateKey;
  readonly gate: ConnectionGater;
  readonly topic: string;
}

/**
 * Starts libp2p.
 * @throws PORT_BUSY, LISTEN_FAILED
 */
export async function startHost(options: HostOptions): Promise<Host> {
  const host = await createHost(options);
  try {
    await host.start();
    return host;
  } catch (error) {
    await host.stop();
    throw listenError(options.config.listen, 'p2p.listen', error, 'p2p.announce');
  }
}

function createHost({ config, key, gate, topic }: HostOptions): Promise<Host> {
  return createLibp2p({
    start: false,
    privateKey: key,
    addresses: {
      listen: config.listen,
      announce: config.announce,
      announceFilter: (addresses) => dialableFrom(0, addresses),
    },
    transports: [tcp({ maxConnections: config.max_connections + SPARE_CONNECTIONS })],
    connectionEncrypters: [createEncrypter()],
    streamMuxers: [createMuxer(MAX_STREAMS)],
    connectionGater: gate,
    // A ping queues behind data already in flight, such as blocks that a peer is fetching.
    connectionMonitor: { pingInterval: PING_MS, pingTimeout: { minTimeout: PATIENCE_MS, maxTimeout: PATIENCE_MS } },
    connectionManager: {
      maxConnections: config.max_connections + SPARE_CONNECTIONS,
      inboundConnectionThreshold: DIALS_PER_HOST_AND_SECOND,
      maxIncomingPendingConnections: SPARE_CONNECTIONS,
      inboundUpgradeTimeout: NEGOTIATION_TIMEOUT_MS,
      addressDialTimeout: ADDRESS_TIMEOUT_MS,
      maxPeerAddrsToDial: MAX_ADDRESSES_PER_DIAL,
      // Every address gets its full timeout, and so does the DNS lookup.
      dialTimeout: (MAX_ADDRESSES_PER_DIAL + 1) * ADDRESS_TIMEOUT_MS,
      inboundStreamProtocolNegotiationTimeout: PATIENCE_MS,
      outboundStreamProtocolNegotiationTimeout: PATIENCE_MS,
      // Reconnecting is the dialer's job. A second mechanism would compete with it.
      reconnectRetries: 0,
    },
    services: {
      // Identify runs only after a peer is admitted, because it starts gossip.
      identify: identify({ runOnConnectionOpen: false, timeout: PATIENCE_MS }),
      pubsub: gossipsub({
        globalSignaturePolicy: StrictNoSign,
        msgIdFn: ({ data }) => createHash('sha256').update(data).digest(),
        allowPublishToZeroTopicPeers: true,
        ignoreDuplicatePublishError: true,
        fallbackToFloodsub: false,
        batchPublish: true,
        doPX: false,
        allowedTopics: [topic],
        seenTTL: GOSSIP_SEEN_MS,
        // IDONTWANT messages for every batch would cost more than the duplicates they prevent.
        idontwantMinDataSize: Number.POSITIVE_INFINITY,
        maxInboundDataLength: MAX_GOSSIP_BYTES,
        maxOutboundBufferSize: GOSSIP_BUFFER_BYTES,
        maxInboundStreams: 4,
        maxOutboundStreams: 4,
        // Every node of a localnet has the same address.
        scoreParams: { IPColocationFactorWeight: 0 },
      }),
    },
  });
}
