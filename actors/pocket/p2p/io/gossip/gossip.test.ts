import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { TopicValidatorResult } from '@libp2p/gossipsub';
import { multiaddr } from '@multiformats/multiaddr';
import { EARLY_BLOCKS } from '#chain/consensus/early-blocks.ts';
import { joinByteList } from '#chain/encoding/byte-list.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import { AMPLE_TRANSACTIONS, BATCH_DELAY_MS } from '../../core/gossip/batcher.ts';
import {
  addressOfValidator,
  clockWithDelays,
  startNode,
  type TestNode,
  until,
  untilValidators,
} from '../../testing/network.ts';
import { startPeer } from '../../testing/scripted-peer.ts';
import { gossipTopic } from './topics.ts';

const TRANSACTION = Uint8Array.of(1, 2, 3);
const BATCH = joinByteList([TRANSACTION]);
const SENT = ['potoroo_p2p_messages_total', { protocol: 'gossip', direction: 'out' }] as const;

/** Nodes that are connected only to their neighbours. Indexes below 4 are validators. */
async function line(t: TestContext, indexes: number[]): Promise<TestNode[]> {
  const nodes: TestNode[] = [];
  for (const index of indexes) {
    const node = await startNode(t, { index, discover: false, peers: nodes.slice(-1).map(({ address }) => address) });
    nodes.push(node);
  }
  const links = (): number => nodes.reduce((sum, { network }) => sum + network.gossipPeers, 0) / 2;
  await until(() => links() === nodes.length - 1, 'the subscriptions');
  return nodes;
}

test('the same batch passes full nodes and a validator, and does so again when it is repeated', async (t) => {
  const nodes = await line(t, [10, 11, 12, 0, 1]);
  for (let round = 0; round < 2; round++) {
    for (const [index, next] of nodes.slice(1).entries()) {
      const { network } = nodes[index]!;
      const before = next.batches.length;
      network.gossip(BATCH);
      await until(() => next.batches.length > before, `hop ${index} in round ${round}`);
    }
  }
  for (const { transactions } of nodes.flatMap(({ batches }) => batches)) {
    assert.deepEqual(transactions.map(toHex), [toHex(TRANSACTION)]);
  }
  assert.equal(await nodes[0]!.metric(...SENT), 2);
});

test('a batch that is due does not wait for a timer of 0 ms', async (t) => {
  const delaysMs: number[] = [];
  const clock = clockWithDelays((delayMs) => {
    delaysMs.push(delayMs);
    return delayMs;
  });
  const receiver = await startNode(t, { index: 0, discover: false });
  const sender = await startNode(t, { index: 1, discover: false, peers: [receiver.address], clock });
  await until(() => sender.network.gossipPeers === 1, 'the subscription');
  delaysMs.length = 0;
  sender.network.gossip(BATCH);
  assert.ok(!delaysMs.includes(0));
  await until(() => receiver.batches.length === 1, 'the batch');
});

test('a waiting batch leaves once it is ample', async (t) => {
  // Time stands still, and no timer of a batch fires.
  const clock = {
    ...clockWithDelays((delayMs) => (delayMs === BATCH_DELAY_MS ? 600_000 : delayMs)),
    monotonicMs: () => 0,
  };
  const receiver = await startNode(t, { index: 0, discover: false });
  const sender = await startNode(t, { index: 1, discover: false, peers: [receiver.address], clock });
  await until(() => sender.network.gossipPeers === 1, 'the subscription');
  const expected = [...Array<number>(EARLY_BLOCKS + 1).fill(1), AMPLE_TRANSACTIONS];
  for (let n = 0; n <= EARLY_BLOCKS + AMPLE_TRANSACTIONS; n++) sender.network.gossip(joinByteList([Uint8Array.of(n)]));
  await until(() => receiver.batches.length === expected.length, 'the batches');
  assert.deepEqual(
    receiver.batches.map(({ transactions }) => transactions.length).sort((a, b) => a - b),
    expected,
  );
});

test('a full node sends a batch to its block source and one more validator, a repeat to all, and nothing back', async (t) => {
  const validators = await Promise.all([0, 1, 2].map((index) => startNode(t, { index, discover: false })));
  const full = await startNode(t, { index: 10, discover: false, peers: validators.map(({ address }) => address) });
  await untilValidators(3, full);
  await until(
    () => full.network.gossipPeers === 3 && validators.every(({ network }) => network.gossipPeers === 1),
    'the subscriptions',
  );
  const holders = (byte: number) =>
    validators.filter(({ batches }) => batches.some(({ transactions }) => transactions[0]![0] === byte));
  validators[0]!.network.gossip(joinByteList([Uint8Array.of(7)]));
  await until(() => full.batches.length === 1, "the validator's batch");
  full.network.followBlocks(true, addressOfValidator(2));
  full.network.gossip(joinByteList([Uint8Array.of(8)]));
  await until(() => holders(8).includes(validators[2]!), 'the batch');
  full.network.gossip(joinByteList([Uint8Array.of(9)]), true);
  await until(() => holders(9).length === 3, 'the repeat');
  assert.deepEqual([holders(7).length, holders(8).length], [0, 2]);
});

test("a peer that has received a full node's batch can publish its bare transactions", async (t) => {
  const [origin] = (await line(t, [10])) as [TestNode];
  const peer = await startPeer(t, { msgIdFn: ({ data }) => sha256(data) });
  const { pubsub } = peer.services;
  const topic = gossipTopic('test');
  const { promise: received, resolve } = Promise.withResolvers<void>();
  pubsub.topicValidators.set(topic, () => {
    resolve();
    return TopicValidatorResult.Ignore;
  });
  pubsub.subscribe(topic);
  await peer.dial(multiaddr(origin.address));
  origin.network.gossip(BATCH);
  await received;
  await until(() => pubsub.getSubscribers(topic).length === 1, 'the subscription');
  assert.equal((await pubsub.publish(topic, BATCH)).recipients.length, 1);
});
