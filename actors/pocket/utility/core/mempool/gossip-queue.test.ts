import assert from 'node:assert/strict';
import { test } from 'node:test';
import { joinByteList, splitByteList } from '#chain/encoding/byte-list.ts';
import { joinHashes } from '#chain/encoding/hash-list.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { transactionHash } from '#chain/transactions/transaction.ts';
import { toArrays } from '#wasm/slices.ts';
import { editOf } from '../../testing/chain.ts';
import { NETWORK, send, sendOf, signMessage, testKey } from '../../testing/fixtures.ts';
import { RecentTransfers } from '../ledger/batch/recent-transfers.ts';
import { DEFER_MS, GossipQueue, MAX_PEER_BYTES, type TakenGossip } from './gossip-queue.ts';

const alice = testKey(1);
const transfer = (nonce: string) => Uint8Array.from(send(alice, alice.address, 1n, nonce));
const [a, b, c, d] = [transfer('a'), transfer('b'), transfer('c'), transfer('d')];
const JUNK = Uint8Array.of(1);

const from = (peerId: string, ...transactions: Uint8Array[]) => ({
  peerId,
  isForwarded: peerId !== 'observer',
  transactions: joinByteList(transactions),
});
const contentOf = ({ transactions }: TakenGossip): Uint8Array[] => toArrays(splitByteList(transactions));

test("validators' transfers wait for their block, and only the rest is admitted later", () => {
  const queue = new GossipQueue(NETWORK, new RecentTransfers());
  queue.add(from('one', a, b, c), 0);
  queue.add(from('two', c), 0);
  queue.committed(joinHashes([b, d].map(transactionHash)));
  queue.add(from('two', d), 0);
  assert.equal(queue.deferred, 2);
  assert.equal(queue.hasDue(DEFER_MS - 1), false);
  assert.deepEqual(contentOf(queue.takeDue(9, DEFER_MS)), [a, c]);
  assert.deepEqual([queue.deferred, queue.isEmpty], [0, true]);
});

test('other messages, other peers and suspects are not deferred, and a proposal does not wait for them', () => {
  const queue = new GossipQueue(NETWORK, new RecentTransfers());
  queue.add(from('observer', a), 0);
  queue.add(from('mixed', JUNK), 0);
  queue.add(from('suspect', b), 0);
  queue.suspect('suspect', 0);
  queue.add(from('suspect', c), 1);
  queue.add(from('honest', d), 1);
  assert.deepEqual(contentOf(queue.takeDeferred(9, 1)), [d]);
  assert.deepEqual(contentOf(queue.takeDue(9, 1)), [a, JUNK, b, c]);
  queue.add(from('suspect', a), 60_000);
  assert.equal(queue.deferred, 1);
});

test('self-funded messages overtake deferred transfers, and any other message releases them first', () => {
  const signer = alice.address;
  const signed = (message: Message) => Uint8Array.from(signMessage(message, alice));
  const batchWith = (last: Message) =>
    signed({ type: 'utility.MessageBatch', signer, messages: [sendOf(alice, signer), last] } as Message);
  const delegation = signed({ type: 'utility.MessageStakeDelegate', validator: signer, amount: 1n, signer });
  const batch = batchWith(sendOf(alice, signer));
  const filled = (): GossipQueue => {
    const queue = new GossipQueue(NETWORK, new RecentTransfers());
    for (const list of [[a], [b, delegation, c], [], [batch]]) queue.add(from('one', ...list), 0);
    queue.checkInvariants();
    return queue;
  };

  const replica = filled();
  assert.deepEqual(contentOf(replica.takeDue(9, 0)), [delegation, batch]);
  assert.equal(replica.deferred, 3);
  replica.add(from('one', delegation), DEFER_MS);
  assert.deepEqual(contentOf(replica.takeDue(9, DEFER_MS)), [delegation, a, b, c]);

  const priced = new GossipQueue(NETWORK, new RecentTransfers());
  for (const list of [[a], [b, batch], [c]]) priced.add(from('one', ...list), 0, false);
  assert.deepEqual(contentOf(priced.takeDue(9, 0)), [a, b, batch]);

  const leader = filled();
  assert.deepEqual(contentOf(leader.takeDeferred(9, 0)), [a, b, c]);
  assert.deepEqual(contentOf(leader.takeDue(9, 0)), [delegation, batch]);

  for (const dependent of [signed(editOf(alice, 1n)), batchWith(editOf(alice, 1n))]) {
    const queue = filled();
    queue.add(from('one', d, dependent), 0);
    queue.add(from('one', batch), 0);
    assert.deepEqual(contentOf(queue.takeDue(9, 0)), [delegation, batch, a, b, c, d, dependent, batch]);
    assert.ok(queue.isEmpty);
  }
});

test('a flood displaces only its own transactions, and other peers keep their turn', () => {
  const queue = new GossipQueue(NETWORK, new RecentTransfers());
  queue.add(from('flooder', a), 0);
  queue.add(from('honest', a, b), 0);
  const flood = from('flooder', ...Array.from({ length: 10_000 }, () => JUNK));
  let dropped = 0;
  for (let i = 0; i < 10; i++) dropped += queue.add(flood, 0);
  assert.ok(100_000 - dropped <= MAX_PEER_BYTES / 200);
  const { sources } = queue.takeDue(10_001, DEFER_MS);
  assert.deepEqual(
    sources.map(({ peerId, count }) => [peerId, count]),
    [
      ['flooder', 10_000],
      ['honest', 2],
    ],
  );

  queue.add(from('honest', c), 0);
  for (let peer = 0; peer < 40; peer++) queue.add({ ...flood, peerId: `flooder ${peer}` }, 0);
  assert.deepEqual(contentOf(queue.takeDeferred(9, 0)), [c]);
  assert.ok(queue.takeDue(Number.POSITIVE_INFINITY, 0).sources.length <= 16, 'all peers together are bounded too');
});

test('tiny batches count with the memory that they take, and release the deferred ones before them', () => {
  const queue = new GossipQueue(NETWORK, new RecentTransfers());
  for (const bytes of [a, b, JUNK, c, d, JUNK]) queue.add(from('one', bytes), 0);
  assert.deepEqual(contentOf(queue.takeDue(9, 0)), [a, b, JUNK, c, d, JUNK]);
  let kept = 0;
  for (let i = 0; i < 9_000; i++) kept += 1 - queue.add(from('observer', JUNK), 0);
  assert.ok(kept <= MAX_PEER_BYTES / 1_024, `${kept} batches`);
});

test('a full queue keeps what has overtaken, and large transactions are taken in smaller steps', () => {
  const queue = new GossipQueue(NETWORK, new RecentTransfers());
  const signer = alice.address;
  const urgent = signMessage({ type: 'utility.MessageStakeDelegate', validator: signer, amount: 1n, signer }, alice);
  queue.add(from('one', a, urgent), 0);
  const large = new Uint8Array(MAX_PEER_BYTES / 32);
  for (let i = 0; i < 40; i++) queue.add(from('one', large), 0);
  assert.deepEqual(
    contentOf(queue.takeDue(9, 0)).map(({ length }) => length),
    [urgent.length, large.length],
  );
});
