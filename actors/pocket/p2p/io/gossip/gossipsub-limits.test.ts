import assert from 'node:assert/strict';
import { once } from 'node:events';
import { test } from 'node:test';
import type { GossipSub } from '@libp2p/gossipsub';
import { until } from '../../testing/network.ts';
import { startPeer } from '../../testing/scripted-peer.ts';
import { limitGossipsub, routeGossipsub } from './gossipsub-limits.ts';

const TOPIC = 'test';

type OpenStream = (...parameters: unknown[]) => Promise<void>;

/** Delays gossipsub's outbound streams until the promise settles, as on a busy machine. */
function delayStreams(pubsub: GossipSub, opened: Promise<void>): void {
  const internals = pubsub as unknown as { createOutboundStream: OpenStream };
  const open = internals.createOutboundStream.bind(pubsub);
  internals.createOutboundStream = async (...parameters) => {
    await opened;
    await open(...parameters);
  };
}

test('a message published before the stream to a peer opens still reaches it, although only the author sends it', async (t) => {
  const [author, peer] = [await startPeer(t), await startPeer(t, { listen: ['/ip4/127.0.0.1/tcp/0'] })];
  const { promise: opened, resolve: open } = Promise.withResolvers<void>();
  const received: string[] = [];
  const { pubsub } = author.services;
  delayStreams(pubsub, opened);
  const all = { maxWaitingBytes: 1_000_000, admits: () => true, dropped: () => undefined, areConnected: () => true };
  limitGossipsub(pubsub, all);
  peer.services.pubsub.addEventListener('message', ({ detail }) =>
    received.push(new TextDecoder().decode(detail.data)),
  );
  for (const { services } of [author, peer]) services.pubsub.subscribe(TOPIC);
  await author.dial(peer.getMultiaddrs());
  await until(() => pubsub.getSubscribers(TOPIC).length === 1, 'the subscription');
  await pubsub.publish(TOPIC, new TextEncoder().encode('early'));
  open();
  await until(() => received.length > 0, 'the message');
  assert.deepEqual(received, ['early']);
});

test('a neighbour that is certain to get advertisements fetches a message that no route sends it', async (t) => {
  const author = await startPeer(t, { allowPublishToZeroTopicPeers: true });
  const peer = await startPeer(t, { listen: ['/ip4/127.0.0.1/tcp/0'] });
  const { pubsub } = author.services;
  routeGossipsub(pubsub, [TOPIC], {
    publish: () => [],
    forward: () => [],
    advertise: (neighbours) => ({ certain: neighbours, candidates: [] }),
  });
  const grafted = once(pubsub, 'gossipsub:graft');
  const received = once(peer.services.pubsub, 'message');
  for (const { services } of [author, peer]) services.pubsub.subscribe(TOPIC);
  await author.dial(peer.getMultiaddrs());
  await grafted;
  const { recipients } = await pubsub.publish(TOPIC, new TextEncoder().encode('withheld'));
  assert.deepEqual(recipients, []);
  const [{ detail }] = await received;
  assert.equal(new TextDecoder().decode(detail.data), 'withheld');
});
