import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { multiaddr } from '@multiformats/multiaddr';
import { gossipTopic } from '#actors/pocket/p2p/io/gossip/topics.ts';
import { joinByteList } from '#chain/encoding/byte-list.ts';
import { startUnknownPeer } from './unknown-peer.ts';

const BURST = 50;
const PAUSE_MS = 10;
const TRANSACTION_BYTES = 200;

/** Gossips invalid transactions to a node until the signal aborts. When disconnected, it returns under a new identity. */
export async function floodWithGossip(address: string, networkId: string, signal: AbortSignal): Promise<void> {
  const topic = gossipTopic(networkId);
  while (!signal.aborted) {
    const peer = await startUnknownPeer({ allowPublishToZeroTopicPeers: true });
    const { pubsub } = peer.services;
    // The node may refuse the connection, or close it at any time.
    const connection = await peer.dial(multiaddr(address)).catch(() => null);
    pubsub.subscribe(topic);
    do {
      for (let sent = 0; sent < BURST; sent++)
        await pubsub.publish(topic, joinByteList([randomBytes(TRANSACTION_BYTES)]));
      await sleep(PAUSE_MS);
    } while (connection?.status === 'open' && !signal.aborted);
    await peer.stop();
  }
}
