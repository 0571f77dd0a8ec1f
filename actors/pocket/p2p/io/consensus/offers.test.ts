import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { describe, it } from 'node:test';
import { addressOfValidator, startNode, type TestNode, testMesh, until } from '../../testing/network.ts';

const BLOCK_BYTES = 200_000;

const bytesIn = (node: TestNode): Promise<number> =>
  node.metric('potoroo_p2p_bytes_total', { protocol: 'consensus', direction: 'in' });

describe('the body of a proposal', { concurrency: true }, () => {
  it('crosses a stream once, although every reminder reaches consensus', async (t) => {
    const [leader, replica] = await testMesh(2);
    t.after(() => Promise.all([leader!.stop(), replica!.stop()]));
    const block = randomBytes(BLOCK_BYTES);
    leader!.network.sender.broadcast(block);
    await until(() => {
      leader!.network.sender.remind([addressOfValidator(1)], block);
      return replica!.copiesOf(block).length >= 3;
    }, 'two reminders');
    assert.ok((await bytesIn(replica!)) < 2 * BLOCK_BYTES);
  });

  it('is sent on request to a validator that missed it', async (t) => {
    const [leader, replica] = await testMesh(2);
    t.after(() => Promise.all([leader!.stop(), replica!.stop()]));
    const block = randomBytes(BLOCK_BYTES);
    leader!.network.sender.remind([addressOfValidator(1)], block);
    await until(() => replica!.copiesOf(block).length === 1, 'the block');
  });

  it('reaches a validator without a link to the leader once, not from every peer', async (t) => {
    const distant = await startNode(t, { index: 3, discover: false });
    const peers = await Promise.all(
      [1, 2].map((index) => startNode(t, { index, discover: false, peers: [distant.address] })),
    );
    await until(() => peers.every((peer) => peer.wantedOf().length > 0), 'the forwarding requests');
    const [block, marker] = [randomBytes(BLOCK_BYTES), randomBytes(100)];
    const author = addressOfValidator(0);
    for (const { network } of peers) network.sender.forward(author, author, block);
    await until(() => distant.copiesOf(block).length > 0, 'the block');
    for (const { network } of peers) network.sender.broadcast(marker);
    await until(() => distant.copiesOf(marker).length === 2, 'what follows the block');
    // A pull that takes too long is repeated, so a very slow machine may see a second copy. It sees none unasked.
    const pulls = await Promise.all(
      peers.map((peer) => peer.metric('potoroo_p2p_offers_total', { outcome: 'pulled' })),
    );
    assert.ok((await bytesIn(distant)) < (pulls[0]! + pulls[1]! + 0.1) * BLOCK_BYTES);
  });
});
