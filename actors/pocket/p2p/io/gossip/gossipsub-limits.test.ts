import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type TestContext, test } from 'node:test';
import type { GossipSub } from '@libp2p/gossipsub';
import { until } from '../../testing/network.ts';
import { startPeer } from '../../testing/scripted-peer.ts';
import { type GossipLimits, hasRecipients, limitGossipsub, routeGossipsub, setDirectPeer } from './gossipsub-limits.ts';

const TOPIC = 'test';
const LIMITS: GossipLimits = {
  maxWaitingBytes: 1_000_000,
  admits: () => true,
  dropped: () => undefined,
  areConnected: () => true,
};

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

/** Starts a subscriber with these limits. Each call of `join` connects a subscriber without any. */
async function startLimited(t: TestContext, limits: Partial<GossipLimits>, batchPublish = false) {
  const limited = await startPeer(t, { listen: ['/ip4/127.0.0.1/tcp/0'], batchPublish });
  const { pubsub } = limited.services;
  limitGossipsub(pubsub, { ...LIMITS, ...limits });
  pubsub.subscribe(TOPIC);
  const join = async () => {
    const peer = await startPeer(t);
    peer.services.pubsub.subscribe(TOPIC);
    await peer.dial(limited.getMultiaddrs());
    const isKnown = () => pubsub.getSubscribers(TOPIC).some((one) => one.equals(peer.peerId));
    await until(() => isKnown() && hasRecipients(peer.services.pubsub, TOPIC), 'both subscriptions');
    return { id: peer.peerId.toString(), pubsub: peer.services.pubsub };
  };
  return { pubsub, join };
}

test("a message above one peer's rate limit is dropped, and still accepted from another", async (t) => {
  const senders: string[] = [];
  const { pubsub, join } = await startLimited(t, { admits: (peerId) => senders.push(peerId) > 1 });
  const [flooder, other] = [await join(), await join()];
  const received = once(pubsub, 'gossipsub:message');
  await flooder.pubsub.publish(TOPIC, Uint8Array.of(1));
  await until(() => senders.length > 0, 'the first copy');
  await other.pubsub.publish(TOPIC, Uint8Array.of(1));
  const [{ detail }] = await received;
  assert.equal(detail.propagationSource.toString(), other.id);
});

test('a message for a peer whose queue is full is dropped, with or without batching', async (t) => {
  for (const batchPublish of [false, true]) {
    const dropped = t.mock.fn();
    const { pubsub, join } = await startLimited(t, { maxWaitingBytes: -1, dropped }, batchPublish);
    await join();
    await pubsub.publish(TOPIC, Uint8Array.of(1));
    assert.equal(dropped.mock.callCount(), 1);
  }
});

test('a message is forwarded to a direct peer only if that peer is not connected to its source', async (t) => {
  let areConnected = true;
  const { pubsub, join } = await startLimited(t, { areConnected: () => areConnected });
  const [source, direct] = [await join(), await join()];
  setDirectPeer(pubsub, direct.id, true);
  const [first, forwarded] = [once(pubsub, 'message'), once(direct.pubsub, 'message')];
  await source.pubsub.publish(TOPIC, Uint8Array.of(1));
  await first;
  areConnected = false;
  await source.pubsub.publish(TOPIC, Uint8Array.of(2));
  const [{ detail }] = await forwarded;
  assert.deepEqual([...detail.data], [2]);
});

test('a message published before the stream to a peer opens still reaches it, although only the author sends it', async (t) => {
  const [author, peer] = [await startPeer(t), await startPeer(t, { listen: ['/ip4/127.0.0.1/tcp/0'] })];
  const { promise: opened, resolve: open } = Promise.withResolvers<void>();
  const received: string[] = [];
  const { pubsub } = author.services;
  delayStreams(pubsub, opened);
  limitGossipsub(pubsub, LIMITS);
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
