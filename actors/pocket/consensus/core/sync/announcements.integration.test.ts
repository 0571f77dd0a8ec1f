import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { toHex } from '#chain/encoding/hex.ts';
import * as fc from '#runtime/testing/fast-check.ts';
import { Chain, member } from '../../testing/chain.ts';
import { eventsOf } from '../../testing/events.ts';
import { type Announcing, FollowingWorld } from '../../testing/following-world.ts';
import { getSyncStatus } from './sync.ts';

/** The one-way delay of the nearest peer, and the time to execute and commit a block. */
const PUSH_MS = 150 + 10;

/** A node that has followed these peers for a while. */
function following(...delaysMs: number[]): FollowingWorld {
  const one = new FollowingWorld(delaysMs);
  one.grow(20);
  return one;
}

function assertPushed(one: FollowingWorld) {
  assert.deepEqual(one.grow(4), new Array(4).fill(PUSH_MS));
  assert.deepEqual(one.world.wrong, []);
}

describe('a full node whose peers announce blocks', () => {
  it('gets each block once from eight peers, after one delay, and rarely polls', () => {
    const one = following(150, 150, 160, 170, 180, 200, 300, 400);
    const { pushes, world } = one;
    const requests = world.totalRequests;
    world.events.length = 0;
    assert.equal(Math.max(...one.grow(60)), PUSH_MS);
    assert.equal(one.pushes - pushes, 60);
    assert.ok(eventsOf(world, 'fetched').every(({ outcome }) => outcome === 'pushed'));
    assert.ok(world.totalRequests - requests <= 8 * 3, `${world.totalRequests - requests} requests in 30 s`);
    assert.equal(getSyncStatus(world.state).state, 'synced');
  });

  it('keeps polling a peer that does not announce', () => {
    const one = new FollowingWorld([150]);
    one.peers[0]!.announcing = 'silent';
    assert.ok(Math.max(...one.grow(40)) < 3_000);
    assert.equal(one.source, -1);
  });

  it('keeps no source that is always behind it', () => {
    const one = new FollowingWorld([150, 4_000]);
    one.peers[0]!.announcing = 'silent';
    one.grow(40);
    const { pushes } = one;
    one.grow(20);
    assert.deepEqual([one.source, one.pushes], [-1, pushes]);
  });

  it('changes its source for a peer that is consistently earlier, but not for a small lead', () => {
    const one = following(150, 400);
    one.peers[0]!.delayMs = 450;
    one.grow(10);
    assert.equal(one.source, 0);
    one.peers[1]!.delayMs = 150;
    one.grow(5);
    assertPushed(one);
  });

  for (const fault of ['silent', 'withholds', 'trickles', 'forges'] as const) {
    it(`replaces a source that turns to '${fault}', and does not return to it soon`, () => {
      const one = following(100, 150);
      assert.equal(one.source, 0);
      one.peers[0]!.announcing = fault;
      const lagMs = Math.max(...one.grow(20));
      assert.ok(lagMs < (fault === 'trickles' ? 6_500 : 1_500), `${lagMs} ms`);
      assertPushed(one);
      assert.deepEqual([...one.world.accused], fault === 'forges' ? [toHex(one.peers[0]!.address)] : []);
    });
  }

  it('polls its only peer again once that has fallen silent', () => {
    const one = following(150);
    one.peers[0]!.announcing = 'silent';
    one.grow(20);
    assert.ok(Math.max(...one.grow(20)) < 3_000);
    one.peers[0]!.announcing = 'honest';
    one.grow(4);
    assertPushed(one);
  });

  it('reports a peer that announces blocks before they exist, and keeps its source', () => {
    const one = following(150, 400);
    one.peers[1]!.announcing = 'guesses';
    assert.equal(Math.max(...one.grow(20)), PUSH_MS);
    assert.deepEqual([one.source, ...one.world.accused], [0, toHex(one.peers[1]!.address)]);
  });

  it('takes another source when its source disconnects', () => {
    const one = following(100, 150);
    one.peers[0]!.announcing = 'silent';
    one.world.input({ kind: 'peers', addresses: [one.peers[1]!.address] });
    assertPushed(one);
  });

  it('keeps only pushed blocks of its source that are near its tip', () => {
    const one = following(150, 200);
    const { world, chain, peers } = one;
    const tip = chain.height;
    for (let block = 0; block < 20; block++) chain.grow();
    const push = (peer: number, height: bigint) => {
      const { bytes, hash, commitQc } = chain.at(height)!;
      const announcement = { height, blockHash: hash, pushBytes: 1, block: { block: bytes, commitQc } };
      world.input({ kind: 'announcement', from: peers[peer]!.address, announcement });
    };
    push(1, tip + 2n);
    push(0, tip + 20n);
    push(0, tip + 3n);
    assert.deepEqual([...world.state.sync.window.keys()], [tip + 3n]);
  });

  it('keeps its source while its lag varies around the range in which it picks one', () => {
    const { world, chain, peers } = following(150);
    const { source } = world.state.sync;
    for (const lag of [8n, 9n, 8n, 12n]) {
      const announcement = { height: chain.height + lag, blockHash: chain.genesisHash, pushBytes: 0, block: null };
      world.input({ kind: 'announcement', from: peers[0]!.address, announcement });
      assert.equal(world.state.sync.source, source);
    }
  });

  it('catches up by requests, and then has blocks pushed', () => {
    const one = new FollowingWorld([150, 150]);
    for (let block = 0; block < 500; block++) one.chain.grow();
    one.grow(30);
    assertPushed(one);
    assert.equal(getSyncStatus(one.world.state).state, 'synced');
  });

  it('has a source only while it is outside the validator set', () => {
    const leaving = new FollowingWorld([150], { chain: new Chain(10, [5, 15]), self: member(1).address });
    assert.ok(leaving.world.state.isValidator);
    leaving.grow(40);
    assert.ok(!leaving.world.state.isValidator);
    assertPushed(leaving);

    const joining = new FollowingWorld([150], { chain: new Chain(10, [30]), self: member(5).address });
    joining.grow(15);
    assert.equal(joining.source, 0);
    joining.grow(5);
    joining.world.run(1);
    assert.deepEqual([joining.world.state.isValidator, joining.source], [true, -1]);
  });

  it('follows any mix of peers if one is honest, and reports only those that lie', async () => {
    const faults = fc.constantFrom<Announcing>('honest', 'silent', 'withholds', 'trickles', 'forges', 'guesses');
    const peers = fc.array(fc.tuple(faults, fc.integer({ min: 1, max: 700 })), { maxLength: 5 });
    await fc.assert(
      fc.property(peers, (others) => {
        const one = new FollowingWorld([150, ...others.map(([, delayMs]) => delayMs)]);
        for (const [index, [announcing]] of others.entries()) one.peers[index + 1]!.announcing = announcing;
        assert.ok(Math.max(...one.grow(80)) < 7_000);
        assert.deepEqual(one.world.wrong, []);
        const liars = one.peers.filter(({ announcing }) => announcing === 'forges' || announcing === 'guesses');
        for (const hex of one.world.accused) assert.ok(liars.some(({ address }) => toHex(address) === hex));
      }),
      { numRuns: 15 },
    );
  });
});
