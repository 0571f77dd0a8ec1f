import { type GossipsubOpts, gossipsub, StrictNoSign } from '@libp2p/gossipsub';
import { identify } from '@libp2p/identify';
import { noise } from '@libp2p/noise';
import { tcp } from '@libp2p/tcp';
import { yamux } from '@libp2p/yamux';
import { createLibp2p } from 'libp2p';

/** Starts a peer that speaks libp2p and gossipsub, but none of Potoroo's protocols. */
export function startUnknownPeer({ listen = [], ...gossip }: Partial<GossipsubOpts> & { listen?: string[] } = {}) {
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
