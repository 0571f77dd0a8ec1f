import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { joinByteList } from '#chain/encoding/byte-list.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { nullIfInvalid } from '#chain/encoding/invalid-data.ts';
import * as fc from '#runtime/testing/fast-check.ts';
import { VirtualClock } from '#runtime/testing/virtual-clock.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import { BLOCK_HASH, testDraft, testProposal, testTransactions } from '../../testing/proposals.ts';
import { MAX_STORE_BYTES } from './batch-store.ts';
import { CompactProposals } from './compact-proposals.ts';
import { type Compact, decodePacket, encodeCompact, encodePreview, MAX_RUNS } from './packets.ts';

const MAX_BYTES = 4_000_000;
const TRANSACTIONS = testTransactions(0, 20);
const BATCH = joinByteList(TRANSACTIONS);
const PROPOSAL = testProposal(TRANSACTIONS);

function createNode(batches: readonly Uint8Array[] = []) {
  const clock = new VirtualClock();
  const sent: Uint8Array[] = [];
  const delivered: (Uint8Array | string)[] = [];
  const trees: (readonly string[])[] = [];
  const core = new CompactProposals({
    clock,
    random: { fraction: () => 0.3 },
    isDistant: () => true,
    send: (_, packet) => sent.push(packet),
    sendThroughTree: (peers) => trees.push(peers) > 0,
    deliver: (_, proposal) => delivered.push(proposal),
    deliverPreview: (height) => delivered.push(`preview ${height}`),
    count: () => undefined,
    evicted: () => undefined,
  });
  for (const batch of batches) core.onBatch('source', batch);
  const take = (peer: string, bytes: Uint8Array): void => {
    const packet = decodePacket(bytes, MAX_BYTES);
    if (packet.kind === 'preview') core.previews.onPreview(Buffer.from(peer), packet);
    else core.onPacket(peer, packet);
  };
  return { core, clock, sent, delivered, trees, take };
}

/** A replica that lacks the batch of the proposal that it has just received. */
function proposeWithoutBatch(peers = ['replica']) {
  const [leader, replica] = [createNode([BATCH]), createNode()];
  assert.ok(leader.core.sender.send(peers, PROPOSAL, MAX_BYTES));
  replica.take('leader', leader.sent[0]!);
  return { leader, replica, id: toHex(sha256(PROPOSAL)) };
}

describe('a compact proposal', () => {
  it('is restored exactly, with at most one request for just the missing bytes, whoever has which batch', async () => {
    const batch = fc.record({
      bytes: fc.integer({ min: 30, max: 300 }),
      atLeader: fc.boolean(),
      atReplica: fc.boolean(),
    });
    const pick = fc.tuple(fc.nat(5), fc.nat(7), fc.integer({ min: 1, max: 8 }));
    const property = fc.property(
      fc.array(batch, { minLength: 6 }),
      fc.array(pick, { size: 'medium' }),
      (drawn, picks) => {
        const batches = drawn.map((one, index) => ({ ...one, list: testTransactions(8 * index, 8, one.bytes) }));
        const nodeWith = (key: 'atLeader' | 'atReplica') =>
          createNode(batches.filter((one) => one[key]).map(({ list }) => joinByteList(list)));
        const [leader, replica] = [nodeWith('atLeader'), nodeWith('atReplica')];
        const runs = picks.map(([at, first, count]) => ({
          ...batches[at]!,
          list: batches[at]!.list.slice(first, first + count),
        }));
        const proposal = testProposal(runs.flatMap(({ list }) => list));
        const isSent = leader.core.sender.send(['replica'], proposal, MAX_BYTES);
        assert.equal(
          isSent,
          runs.some(({ atLeader }) => atLeader),
        );
        if (!isSent) return;
        replica.take('leader', leader.sent[0]!);
        replica.clock.step();
        const missing = runs.filter(({ atLeader, atReplica }) => atLeader && !atReplica).flatMap(({ list }) => list);
        for (const request of replica.sent) {
          leader.take('replica', request);
          assert.ok(leader.sent[1]!.length < joinByteList(missing).length + 40);
          replica.take('leader', leader.sent[1]!);
        }
        while (replica.clock.step());
        assert.equal(replica.sent.length, Math.min(1, missing.length));
        assert.deepEqual(replica.delivered, [proposal]);
      },
    );
    await fc.assert(property, { numRuns: 50 });
  });

  it('never becomes another message, whichever byte is changed or cut off', () => {
    const packet = proposeWithoutBatch().leader.sent[0]!;
    const replica = createNode([BATCH]);
    for (let at = 4; at < packet.length; at++) {
      for (const altered of [packet.with(at, packet[at]! ^ 1), packet.subarray(0, at)]) {
        nullIfInvalid(() => replica.take(`peer ${at}`, altered));
      }
    }
    assert.deepEqual(replica.delivered, []);
    assert.throws(() => decodePacket(packet, PROPOSAL.length - 1), { code: 'FRAME_MALFORMED' });
  });

  it("waits for a batch that is on its way, and only its sender's messages wait with it", () => {
    const { core, delivered, sent, clock } = proposeWithoutBatch().replica;
    for (const peer of ['leader', 'other']) core.receiver.deliverInOrder(peer, () => delivered.push(peer));
    core.onBatch('source', BATCH);
    while (clock.step());
    assert.deepEqual([delivered, sent], [['other', PROPOSAL, 'leader'], []]);
  });

  it('leaves the way open for an offer after a wrong answer, no answer or a broken stream', () => {
    for (const fault of ['wrong', 'silent', 'broken']) {
      const { replica, id } = proposeWithoutBatch();
      const { receiver } = replica.core;
      replica.clock.step();
      receiver.deliverInOrder('leader', () => replica.delivered.push('vote'));
      assert.deepEqual([receiver.isExpected('leader', id), receiver.isExpected('other', id)], [true, false]);
      if (fault === 'wrong') receiver.onFill('leader', id, BATCH);
      else if (fault === 'silent') replica.clock.step();
      else receiver.onInterrupted('leader');
      assert.deepEqual([receiver.isExpected('leader', id), replica.delivered], [false, ['vote']]);
    }
  });

  it('is served once to each receiver, and through a tree if many lack much', () => {
    const { leader, replica } = proposeWithoutBatch([...'abcdefghij']);
    replica.clock.step();
    leader.sent.length = 0;
    for (const peer of ['unknown', ...'aabcdefghij']) leader.take(peer, replica.sent[0]!);
    assert.deepEqual([leader.sent.length, leader.trees], [8, [['i', 'j']]]);
    replica.core.receiver.onMessage(PROPOSAL);
    assert.deepEqual([replica.delivered, replica.clock.next()], [[PROPOSAL], undefined]);
  });
});

describe('the batch store', () => {
  it('releases a batch when all of its transactions are committed', () => {
    const [leader, replica] = [createNode([BATCH]), createNode([BATCH])];
    for (const half of [TRANSACTIONS.slice(0, 10), TRANSACTIONS.slice(10)]) {
      assert.ok(leader.core.sender.send(['replica'], testProposal(half), MAX_BYTES));
      replica.take('leader', leader.sent.at(-1)!);
      for (const { core } of [leader, replica]) core.store.onCommitted(BLOCK_HASH);
    }
    assert.deepEqual([replica.delivered.length, leader.core.store.bytes, replica.core.store.bytes], [2, 0, 0]);
  });

  it("keeps others' batches through a flood, and is empty and without a timer when idle", async () => {
    const { core, clock } = createNode([BATCH]);
    for (let n = 0; n < 300; n++) core.onBatch('flooder', joinByteList(testTransactions(4 * n, 4, 16_000)));
    assert.ok(core.store.bytes <= MAX_STORE_BYTES);
    assert.ok(core.sender.send(['replica'], PROPOSAL, MAX_BYTES));
    await clock.advance(35_000);
    assert.deepEqual([core.store.bytes, clock.next()], [0, undefined]);
  });
});

describe('a preview', () => {
  const previewOf = (height: bigint, batches = [BATCH]): Uint8Array | undefined => {
    const { core, sent } = createNode(batches);
    core.sender.preview(['replica'], height, testDraft(TRANSACTIONS), 200);
    return sent[0];
  };
  const names = (...leaders: string[]) => leaders.map((name) => Buffer.from(name));

  it('is taken once for each height, and only from its leader', () => {
    const { core, take, delivered } = createNode([BATCH]);
    const flood = (peer: string) => {
      for (const height of [4n, 5n, 5n, 6n, 6n, 7n]) take(peer, previewOf(height)!);
      return delivered.splice(0);
    };
    core.previews.onView(5n, names('a', 'b'));
    assert.deepEqual(['c', 'b', 'a'].map(flood), [[], ['preview 6'], ['preview 5']]);
    core.previews.onView(6n, names('b', 'c'));
    assert.deepEqual(['a', 'b', 'c'].map(flood), [[], [], ['preview 7']]);
  });

  it('waits for a batch without requesting it, and never carries one', () => {
    const { core, take, delivered, sent, clock } = createNode();
    core.previews.onView(1n, names('a'));
    take('a', previewOf(1n)!);
    assert.deepEqual([clock.step(), sent, delivered], [false, [], []]);
    core.onBatch('source', BATCH);
    assert.deepEqual(delivered, ['preview 1']);
    assert.equal(previewOf(1n, []), undefined);
  });

  it('is malformed if it is cut short or stands for too many bytes', () => {
    const packet = previewOf(1n)!;
    for (let end = 0; end < packet.length; end++) {
      assert.throws(() => decodePacket(packet.subarray(0, end), MAX_BYTES), { code: 'FRAME_MALFORMED' });
    }
    assert.throws(() => decodePacket(packet, 1_000), { code: 'FRAME_MALFORMED' });
  });

  it('leaves the proposal intact, whether or not it has the same body', () => {
    for (const transactions of [TRANSACTIONS, TRANSACTIONS.toReversed()]) {
      const [leader, replica] = [createNode([BATCH]), createNode([BATCH])];
      leader.core.sender.preview([], 1n, testDraft(transactions), MAX_BYTES);
      leader.core.sender.send(['replica'], PROPOSAL, MAX_BYTES);
      replica.take('leader', leader.sent[0]!);
      assert.deepEqual(replica.delivered, [PROPOSAL]);
    }
  });
});

describe('a faulty peer', () => {
  const packet = proposeWithoutBatch().leader.sent[0]!;
  const compact = decodePacket(packet, MAX_BYTES) as Compact;
  const { id } = compact;
  const run = compact.runs[0]!;
  const fill = PROPOSAL.subarray(run.offset, run.offset + run.length);
  const otherId = '00'.repeat(32);

  it('cannot send a packet of an unknown kind, or too many runs', () => {
    const runs = Array(MAX_RUNS + 1).fill({ ...run, length: 0 });
    for (const bytes of [packet.with(4, 9), encodeCompact(id, PROPOSAL, runs)]) {
      assert.throws(() => decodePacket(bytes, MAX_BYTES), { code: 'FRAME_MALFORMED' });
    }
  });

  it('cannot spoil a request with a fill that is early, of another peer or for another proposal', () => {
    const { core, clock, delivered, sent, take } = proposeWithoutBatch().replica;
    take('leader', packet);
    core.receiver.onFill('leader', id, BATCH);
    clock.step();
    core.receiver.onFill('other', id, BATCH);
    core.receiver.onFill('leader', otherId, BATCH);
    core.receiver.onFill('leader', id, fill);
    assert.deepEqual([sent.length, delivered], [1, [PROPOSAL]]);
  });

  it('gets no proposal delivered under another hash, or under a smaller size for its rate limit', () => {
    for (const claim of [
      { ...compact, id: otherId },
      { ...compact, size: 1 },
    ]) {
      const { core, delivered } = proposeWithoutBatch().replica;
      core.onPacket('before', claim);
      core.onBatch('source', BATCH);
      core.onPacket('after', claim);
      assert.deepEqual([delivered, core.receiver.isExpected('after', claim.id)], [[PROPOSAL], false]);
    }
  });

  it('gets no draft delivered whose run has a false length', () => {
    for (const [length, expected] of [
      [run.length, ['preview 1']],
      [1, []],
    ] as const) {
      const { core, delivered, take } = createNode();
      core.previews.onView(1n, [Buffer.from('leader')]);
      take('leader', encodePreview(1n, PROPOSAL, [{ ...run, length }]));
      core.onBatch('source', BATCH);
      assert.deepEqual(delivered, expected);
    }
  });
});
