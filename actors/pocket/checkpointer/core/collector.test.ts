import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { decodeSignedHeader } from '#chain/ibc/checkpoint.ts';
import { encodeCheckpointVote, type VoteContent, votesOfCommit } from '#chain/ibc/checkpoint-vote.ts';
import { testCheckpoint, testVote } from '#chain/ibc/testing/checkpoints.ts';
import { testHeader, testValidators } from '#chain/testing/fixtures.ts';
import * as fc from '#runtime/testing/fast-check.ts';
import { Collector, type Decided, type Effect, MAX_LATE_HEIGHTS, WINDOW } from './collector.ts';
import { MAX_HELD, MAX_HELD_PER_PEER } from './held-votes.ts';

/** The fifth is not in the set, except after a change. */
const all = testValidators(5);
const set = all.slice(0, 4);
const shown = { header: new Uint8Array(), commitQc: new Uint8Array(), validators: [] };

function decided(height: bigint, { isChange = false, isStored = false } = {}): Decided {
  return { checkpoint: testCheckpoint({ ...testHeader(), height }, set, isChange ? all : set), shown, isStored };
}

function vote(index: number, height: bigint, change: Partial<VoteContent> = {}): Uint8Array {
  return encodeCheckpointVote(testVote(all[index]!, { ...decided(height).checkpoint.content, ...change }));
}

/** Validator `index` is named, but another key signed. */
function forged(index: number, height: bigint, change: Partial<VoteContent> = {}): Uint8Array {
  const forger = { address: all[index]!.address, seed: all[4]!.seed };
  return encodeCheckpointVote(testVote(forger, { ...decided(height).checkpoint.content, ...change }));
}

/** A collector whose tip is open. */
function collectorAt(tip: bigint, options = {}): Collector {
  const collector = new Collector();
  collector.advance(tip, 0);
  collector.open(decided(tip, options), 'recent', 0);
  return collector;
}

const words = (effects: readonly Effect[]): string =>
  effects.map((effect) => (effect.kind === 'verdict' ? `${effect.outcome}:${effect.verdict}` : effect.kind)).join(' ');
const gossip = (collector: Collector, bytes: Uint8Array, peerId = 'peer'): string =>
  words(collector.receive(bytes, { id: 1, peerId }));
const overdue = (collector: Collector, nowMs: number): bigint[] =>
  collector.takeOverdue(nowMs).map(({ tally }) => tally.checkpoint.header.height);

describe('votes', () => {
  it('are forwarded once each until a quorum completes the checkpoint', () => {
    const collector = collectorAt(5n);
    assert.deepEqual(
      [0, 0, 1, 2, 3].map((index) => gossip(collector, vote(index, 5n))),
      ['counted:accept', 'unneeded:ignore', 'counted:accept', 'counted:accept store', 'unneeded:ignore'],
    );
    const { tally } = collector.get(5n)!;
    assert.deepEqual(
      votesOfCommit(decodeSignedHeader(tally.signedHeader()).commit).map(encodeCheckpointVote),
      tally.votes(),
    );
  });

  it('that are malformed, forged or by a non-validator are rejected, and do not keep out the real one', () => {
    const collector = collectorAt(5n);
    for (const bytes of [Uint8Array.of(0xff), forged(0, 5n), forged(0, 5n, { round: 1 }), vote(4, 5n)]) {
      assert.equal(gossip(collector, bytes), 'invalid:reject');
    }
    assert.equal(gossip(collector, vote(0, 5n)), 'counted:accept');
  });

  it('for a false checkpoint are reported once for each validator, even after the true one is stored', () => {
    const collector = collectorAt(5n, { isStored: true });
    const changes = [{ headerHash: new Uint8Array(32) }, { round: 1 }, { nanos: 1 }, { partCount: 2 }];
    for (const [index, change] of changes.entries()) {
      assert.equal(gossip(collector, vote(index, 5n, change)), 'false:reject report');
      assert.equal(gossip(collector, vote(index, 5n, { round: 2 })), 'invalid:reject');
    }
  });

  it('for the next four heights wait for their block; others are dropped without a penalty or a report', () => {
    const collector = collectorAt(100n);
    for (const height of [105n, 100n - WINDOW]) assert.equal(gossip(collector, vote(0, height)), 'dropped:ignore');
    for (const bytes of [forged(0, 104n), vote(0, 104n), vote(1, 104n), vote(3, 104n, { round: 1 }), vote(2, 104n)]) {
      assert.equal(gossip(collector, bytes), '');
    }
    collector.advance(104n, 0);
    assert.equal(
      words(collector.open(decided(104n), 'recent', 0)),
      'invalid:reject counted:accept counted:accept false:reject report counted:accept store',
    );
    assert.equal(collector.heldVotes, 0);
  });

  it('are held within a limit for each peer and in total, and released when their height is skipped', () => {
    const collector = collectorAt(5n);
    const junk = forged(0, 6n);
    const flood = (peerId: string) =>
      Array.from({ length: MAX_HELD_PER_PEER + 1 }, () => gossip(collector, junk, peerId));
    assert.deepEqual(flood('flooder').slice(-2), ['', 'dropped:ignore']);
    assert.equal(gossip(collector, vote(0, 6n), 'honest'), '');
    for (let peer = 0; peer < MAX_HELD / MAX_HELD_PER_PEER; peer++) flood(`peer ${peer}`);
    assert.equal(collector.heldVotes, MAX_HELD);
    assert.equal(collector.advance(1_000n, 0).filter(({ kind }) => kind === 'verdict').length, MAX_HELD);
    assert.equal(gossip(collector, vote(0, 1_001n), 'flooder'), '');
  });

  it('complete a checkpoint exactly once, in any order and among any lies, if three true ones arrive', async () => {
    const truths = [0, 1, 2, 3].map((index) => vote(index, 6n));
    const lies = [forged(0, 6n), forged(1, 6n), vote(2, 6n, { round: 1 }), vote(4, 6n), vote(3, 7n), Uint8Array.of(1)];
    const block = decided(6n);
    const arrivals = fc.array(fc.constantFrom(...truths, ...lies), { maxLength: 12, size: 'max' });
    await fc.assert(
      fc.property(arrivals, fc.nat(12), (votes, openAt) => {
        const collector = new Collector();
        collector.advance(5n, 0);
        const receive = (bytes: Uint8Array) => collector.receive(bytes, { id: 1, peerId: 'peer' });
        const effects = votes.slice(0, openAt).flatMap(receive);
        effects.push(...collector.open(block, 'recent', 0), ...votes.slice(openAt).flatMap(receive));
        const count = (kind: string) => effects.filter((effect) => effect.kind === kind).length;
        assert.equal(count('store'), Number(truths.filter((one) => votes.includes(one)).length >= 3));
        assert.equal(count('report'), Number(votes.includes(lies[2]!)));
        assert.equal(count('verdict') + collector.heldVotes, votes.length);
      }),
      { numRuns: 100 },
    );
  });
});

describe('a height whose votes were lost', () => {
  it('is overdue with exponential backoff until it is stored', () => {
    const collector = collectorAt(5n);
    assert.deepEqual(
      [999, 1_000, 1_999, 2_000, 3_999, 4_000].map((nowMs) => overdue(collector, nowMs).length),
      [0, 1, 0, 1, 0, 1],
    );
    collector.get(5n)!.isStored = true;
    assert.deepEqual(overdue(collector, 60_000), []);
  });

  it('is completed from the partial responses of several peers', () => {
    const collector = collectorAt(5n);
    assert.equal(
      words(collector.receiveResponse(5n, [vote(0, 5n), vote(1, 5n)], 'a')),
      'counted:accept counted:accept',
    );
    assert.match(words(collector.receiveResponse(5n, [vote(1, 5n), vote(3, 5n)], 'b')), /store$/);
  });

  it('stops reading a response at its first forged vote, or one of another height', () => {
    const collector = collectorAt(5n);
    for (const lie of [forged(0, 5n), vote(0, 6n)]) {
      assert.equal(words(collector.receiveResponse(5n, [lie, vote(1, 5n)], 'liar')), 'invalid:reject');
    }
    assert.equal(collector.heldVotes, 0);
  });

  it('stays open beyond the window only if it changes the validator set', () => {
    const collector = collectorAt(5n, { isChange: true });
    collector.open(decided(4n), 'recent', 0);
    assert.equal(words(collector.advance(1_000n, 1_000)), 'abandoned');
    assert.deepEqual(overdue(collector, 1_000), [5n]);
    assert.equal(words(collector.advance(1_000n, 600_000)), 'abandoned');
    assert.equal(collector.incomplete, 0);
  });

  it('is opened again on request, but for a peer without asking other peers', () => {
    const collector = collectorAt(1_000n, { isStored: true });
    collector.open(decided(5n), 'peer', 0);
    collector.open(decided(6n), 'wanted', 0);
    assert.deepEqual(overdue(collector, 1_000), [6n]);
    collector.keep(5n, 'wanted', 10_000);
    assert.deepEqual(overdue(collector, 11_000), [5n, 6n]);
    collector.advance(1_000n, 30_000);
    assert.deepEqual([collector.get(5n) !== undefined, collector.get(6n)], [true, undefined]);
  });

  it('gives way to newer ones if too many are open', () => {
    const collector = collectorAt(1_000n, { isStored: true });
    for (let height = 1n; height <= MAX_LATE_HEIGHTS + 1; height++) collector.open(decided(height), 'wanted', 0);
    assert.deepEqual(collector.advance(1_000n, 0), [{ kind: 'abandoned', height: 1n }]);
  });
});
