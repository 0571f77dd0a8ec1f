import assert from 'node:assert/strict';
import { it } from 'node:test';
import type { PersistenceProtocol } from '#actors/pocket/persistence/protocol.ts';
import { joinByteList } from '#chain/encoding/byte-list.ts';
import { encodeSyncRequest } from '#chain/sync/sync.ts';
import { slowLine } from '#test/support/faults/slow-line.ts';
import { addressOfValidator, GENESIS, startNode, stubPeer, testTip, until } from '../testing/network.ts';

/** 2 Mbit/s. */
const LINK_BYTES_PER_S = 250_000;
const BLOCK_BYTES = 1_500_000;
const CHUNK_BYTES = 750_000;

it('on a slow link, votes and transactions arrive while a block is in transit, and then the block arrives', async (t) => {
  const chunk = new Uint8Array(CHUNK_BYTES);
  const persistence = stubPeer<PersistenceProtocol>(async (type) => (type === 'chunk' ? { chunk } : testTip(GENESIS)));
  const first = await startNode(t, { index: 0, persistence });
  const line = await slowLine(first.port, LINK_BYTES_PER_S);
  t.after(() => line.stop());
  const peer = `/ip4/127.0.0.1/tcp/${line.port}/p2p/${first.network.peerId}`;
  const second = await startNode(t, { index: 1, peers: [peer] });
  await until(() => first.network.gossipPeers === 1 && second.network.gossipPeers === 1, 'the peers');

  // The transfer takes twice as long as the request timeout.
  const request = encodeSyncRequest({ kind: 'chunk', height: 1n, index: 0 });
  assert.ok((await second.network.request(addressOfValidator(0), request, 1_500)).length > CHUNK_BYTES);
  const before = line.carried();

  first.network.sender.broadcast(new Uint8Array(BLOCK_BYTES).fill(1));
  await until(() => line.carried() - before > 50_000, 'the beginning of the block');
  const votes = [Uint8Array.of(2), Uint8Array.of(3)];
  for (const vote of votes) first.network.sender.broadcast(vote);
  first.network.gossip(joinByteList([Uint8Array.of(4)]));
  await until(() => second.received.length >= 2 && second.batches.length === 1, 'votes and transactions');
  assert.deepEqual(
    second.received.map(({ message }) => message),
    votes,
  );
  assert.ok(line.carried() - before < BLOCK_BYTES / 2, 'the line was still busy with the block');

  await until(() => second.received.length === 3, 'the block');
  assert.equal(second.received[2]!.message.length, BLOCK_BYTES);
  assert.deepEqual([first.connected.at(-1), second.connected.at(-1)], [1, 1]);
  assert.deepEqual(second.connected, [0, 1], 'the connection was never lost');
});
