import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventsOf } from '#actors/pocket/consensus/testing/events.ts';
import { decodeQc } from '#chain/consensus/consensus.ts';
import { toHex } from '#chain/encoding/hex.ts';
import type { LeaderElection } from '#chain/genesis/genesis.ts';
import { type Keys, modelKeys, realKeys } from './node/keys.ts';
import { advance, reach } from './testing.ts';
import { NO_FAULTS } from './world/settings.ts';
import { World } from './world/world.ts';

function network(keys: Keys, election: LeaderElection = 'sortition', seed = 1): World {
  return new World(keys, seed, { election }).addValidators().start();
}

test('random leaders: blocks are committed at the interval, by every validator, in an unpredictable order', () => {
  const world = network(modelKeys(4));
  reach(world, 60, 60 * 1_300);
  const led = world.nodes[0]!.disk.committed.slice(0, 60).map(({ block }) => toHex(block.header.proposerAddress));
  assert.equal(new Set(led).size, 4);
  const timeouts = world.nodes.flatMap((node) => eventsOf(node, 'timeout'));
  assert.deepEqual(timeouts, []);
  const rotation = led.slice(0, 4);
  assert.notDeepEqual(
    led,
    [...Array(15)].flatMap(() => rotation),
  );
});

test('random leaders: the same holds with real proofs', () => reach(network(realKeys(4)), 4, 4 * 2_000));

test('random leaders: an elected validator that is down costs only its own rounds', () => {
  const world = network(modelKeys(4));
  reach(world, 2, 10_000);
  const [dead, ...others] = world.nodes;
  dead!.crash();
  reach(world, 12, 120_000, others);
});

test('random leaders: loss and delay make rounds fail, and the chain continues', () => {
  for (let seed = 1; seed <= 10; seed++) {
    const world = network(modelKeys(4), 'sortition', seed);
    world.network.conditions = { loss: 0.1, duplication: 0.1, lateness: 0.2, reordering: 0, errorRate: 0 };
    world.run(10_000);
    world.network.conditions = NO_FAULTS;
    advance(world, 3, 120_000);
  }
});

test('a header lists every voter, not only those that the leader waited for', () => {
  for (const election of ['round_robin', 'sortition'] as const) {
    const world = network(modelKeys(4), election);
    reach(world, 12, 20_000);
    const blocks = world.nodes[0]!.disk.committed.slice(2, 12);
    const signers = blocks.map(({ block }) => decodeQc(block.header.quorumCertificate).signatures.length);
    assert.deepEqual(signers, Array(10).fill(4), election);
  }
});
