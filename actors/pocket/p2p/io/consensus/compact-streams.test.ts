import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { joinByteList } from '#chain/encoding/byte-list.ts';
import {
  addressOfValidator,
  clockWithDelays,
  hexOf,
  startNode,
  type TestNode,
  until,
  untilValidators,
} from '../../testing/network.ts';
import { BLOCK_HASH, testDraft, testProposal, testTransactions } from '../../testing/proposals.ts';

const TRANSACTIONS = testTransactions(0, 200);
const PROPOSAL = testProposal(TRANSACTIONS);

const bytesIn = (node: TestNode): Promise<number> =>
  node.metric('potoroo_p2p_bytes_total', { protocol: 'consensus', direction: 'in' });
const storedBytes = (node: TestNode): Promise<number> => node.metric('potoroo_p2p_batch_store_bytes');
const arrives = (node: TestNode): Promise<void> => until(() => node.copiesOf(PROPOSAL).length > 0, 'the proposal');

async function gossip(from: TestNode, to: TestNode): Promise<void> {
  from.network.gossip(joinByteList(TRANSACTIONS));
  await until(async () => (await storedBytes(to)) > 0, 'the batch');
}

describe('a proposal of gossiped transactions', { concurrency: true }, () => {
  it('travels and is repeated by reference', async (t) => {
    const leader = await startNode(t, { index: 0, discover: false });
    const replica = await startNode(t, { index: 1, discover: false, peers: [leader.address] });
    await gossip(replica, leader);
    await untilValidators(1, leader);
    leader.network.sender.broadcast(PROPOSAL);
    await until(() => {
      leader.network.sender.remind([addressOfValidator(1)], PROPOSAL);
      return replica.copiesOf(PROPOSAL).length >= 2;
    }, 'a reminder');
    assert.ok((await bytesIn(replica)) < PROPOSAL.length / 4);
  });

  it('is previewed', async (t) => {
    const drafts: Uint8Array[] = [];
    const onPreview = (_: bigint, draft: Uint8Array) => drafts.push(draft);
    const leader = await startNode(t, { index: 0, discover: false });
    const replica = await startNode(t, { index: 1, discover: false, peers: [leader.address], onPreview });
    await gossip(replica, leader);
    await untilValidators(1, leader);
    replica.network.sender.onView(1n, 0, [addressOfValidator(0)]);
    leader.network.preview(1n, testDraft(TRANSACTIONS));
    leader.network.sender.broadcast(PROPOSAL);
    await arrives(replica);
    assert.deepEqual(drafts, [testDraft(TRANSACTIONS)]);
  });

  it('costs a validator without the batch one request, and is not overtaken', async (t) => {
    // A message may overtake a proposal whose request takes two seconds, as it can on a starved machine.
    const clock = clockWithDelays((delayMs) => (delayMs >= 2_000 ? 30 * delayMs : delayMs));
    const leader = await startNode(t, { index: 0, clock });
    const replica = await startNode(t, { index: 1, clock, peers: [leader.address] });
    await gossip(leader, replica);
    // Only the replica sees a commit, which releases the batch.
    leader.network.sender.broadcast(testProposal(TRANSACTIONS.toReversed()));
    await until(() => replica.received.length === 1, 'the first proposal');
    replica.network.advanceGossip(BLOCK_HASH, 0n, new Uint8Array());
    const certificate = Uint8Array.of(8, 1);
    leader.network.sender.broadcast(PROPOSAL);
    leader.network.sender.broadcast(certificate);
    await until(() => replica.received.length === 3, 'both messages');
    assert.deepEqual(
      replica.received.slice(1).map(({ message }) => message),
      [PROPOSAL, certificate],
    );
    assert.equal(await replica.metric('potoroo_p2p_compact_proposals_total', { outcome: 'requested' }), 1);
  });

  it('is shortened and restored by the sentry of a hidden validator', async (t) => {
    const open = await startNode(t, { index: 0 });
    const sentry = await startNode(t, { index: 10, privatePeers: [hexOf(1)], peers: [open.address] });
    const hidden = await startNode(t, { index: 1, sentries: [sentry.address] });
    await untilValidators(1, open, hidden);
    await gossip(open, sentry);
    for (const { network } of [open, hidden]) network.sender.broadcast(PROPOSAL);
    await Promise.all([open, hidden].map(arrives));
    for (const node of [open, sentry]) assert.ok((await bytesIn(node)) < PROPOSAL.length / 4);
    assert.equal(await storedBytes(hidden), 0);
  });
});
