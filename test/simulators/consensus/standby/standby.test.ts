import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isLeader } from '#actors/pocket/consensus/core/state.ts';
import { isCommitVote } from '#actors/pocket/consensus/core/voting/late-votes.ts';
import { STEP_PREPARE } from '#chain/consensus/consensus.ts';
import { LATEST_VERSION } from '#chain/governance/versions.ts';
import { RandomSource } from '../../kit/random-source.ts';
import { modelKeys } from '../node/keys.ts';
import { breakDown } from './breakdowns.ts';
import { activeOf, checkFailover, checkProgress, runStandby, stopKeys } from './standby.ts';
import { createStandbyWorld, type SharedKey, StandbyWorld } from './standby-world.ts';

/** Four equal validators under load. Without the second, the chain needs each of the others. */
function startChain(stopped: 0 | 1): { world: StandbyWorld; running: SharedKey[] } {
  const world = new StandbyWorld(modelKeys(4), 1, { blockIntervalMs: 1_000 });
  world.addSharedKeys(RandomSource.of(1, 'keys')).start().mempools.fill();
  checkProgress(world, world.shared);
  return { world, running: stopKeys(world, world.shared.slice(1, 1 + stopped)) };
}

test('keys with two nodes stay safe and live', () => {
  for (const seed of [1, 2]) runStandby(createStandbyWorld(seed, LATEST_VERSION), RandomSource.of(seed, 'standby'));
});

test('standbys take over from nodes that are cut off together, although none of them has a quorum', () => {
  const { world, running } = startChain(1);
  checkFailover(world, running, { keys: running.slice(1), breakdown: 'cut from its peers', step: null });
});

test('a decision that reaches only the signer does not halt a chain that needs the key', () => {
  const { world, running } = startChain(1);
  const key = running[0]!;
  const { node } = activeOf(key);
  assert.ok(world.run(30_000, () => isLeader(node.state!) && node.state!.view.step === STEP_PREPARE));
  const { height } = node.state!;
  world.network.filter = (_from, to, message) => !isCommitVote(message) || to === node;
  assert.ok(world.run(5_000, () => node.state!.decided !== null));
  breakDown(world, activeOf(key), 'cut from its peers');
  world.network.filter = () => true;
  assert.ok(world.run(5_000, () => key.signer.record.height > height));
  checkProgress(world, running, [activeOf(key)]);
});

test('a node that keeps up loses the lease if its votes reach nobody', () => {
  const { world, running } = startChain(0);
  checkFailover(world, running, { keys: running.slice(3), breakdown: 'sends nothing', step: null });
  assert.equal(running[3]!.signer.takeovers.at(-1)?.cause, 'behind');
});

test('the lease does not return to a node with a hung disk while its successor waits for a good round', () => {
  const { world, running } = startChain(1);
  checkFailover(world, running, { keys: [running[1]!], breakdown: 'hung disk', step: null });
  assert.equal(running[1]!.signer.takeovers.length, 2);
});

test('a locked block is decided although all nodes that voted for it have become standbys', () => {
  const { world, running } = startChain(0);
  const haveMovedOnce = () => running.every(({ signer }) => signer.takeovers.length === 2);
  const isLocked = () => running.every((key) => activeOf(key).node.state!.lockedQc !== null);
  world.network.filter = (_from, _to, message) => !isCommitVote(message);
  assert.ok(world.run(30_000, isLocked));
  world.network.filter = () => false;
  assert.ok(world.run(30_000, haveMovedOnce));
  world.run(1_000);
  world.network.filter = () => true;
  checkProgress(world, running);
  assert.ok(haveMovedOnce());
});

test('a restart of the signer costs its active node no round', () => {
  const { world, running } = startChain(0);
  const [key, slow] = [running[0]!, running.slice(1, 3)];
  const { node } = activeOf(key);
  // Slow disks keep the round open after the vote.
  for (const one of slow) activeOf(one).node.slownessMs = 400;
  const hasVoted = () => key.signer.record.height === node.state!.height && key.signer.record.step === STEP_PREPARE;
  assert.ok(world.run(10_000, hasVoted));
  world.run(50);
  const { view } = node.state!;
  key.signer.crash();
  key.signer.start();
  assert.ok(world.run(5_000, () => node.state!.view !== view));
  assert.equal(key.signer.takeovers.length, 2);
  assert.equal(node.state!.view.round, 0);
});

test('without a lease, only the shared record keeps two nodes from signing twice', () => {
  const run = (forgets: boolean) => {
    const world = new StandbyWorld(modelKeys(4), 1);
    world.hasLeases = false;
    for (const { options } of world.addSharedKeys(RandomSource.of(1, 'keys')).nodes) {
      const { decide } = options.signer;
      if (forgets) options.signer.decide = (state, ...rest) => decide({ ...state, signed: [] }, ...rest);
    }
    world.start().run(5_000);
  };
  run(false);
  assert.throws(() => run(true), { invariant: 'double_vote' });
});
