import '../../../runtime/libp2p/promise-with-resolvers.ts';
import { type GossipsubOpts, gossipsub, StrictNoSign } from '@libp2p/gossipsub';
import { identify } from '@libp2p/identify';
import { noise } from '@libp2p/noise';
import { tcp } from '@libp2p/tcp';
import { yamux } from '@libp2p/yamux';
import { createLibp2p } from 'libp2p';

/** A peer of nobody's network: it speaks libp2p and gossipsub, and nothing of Potoroo's. */
export function stranger({ listen = [], ...gossip }: Partial<GossipsubOpts> & { listen?: string[] } = {}) {
  return createLibp2p({
    addresses: { listen },
    // Its pings time out on a busy machine, and would end the connection that a test is watching.
    connectionMonitor: { enabled: false },
    transports: [tcp()],
    connectionEncrypters: [noise()],
    streamMuxers: [yamux()],
    services: { identify: identify(), pubsub: gossipsub({ globalSignaturePolicy: StrictNoSign, ...gossip }) },
  });
}
