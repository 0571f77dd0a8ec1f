import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decodeQc } from '../../actors/pocket/chain/consensus/consensus.ts';
import { toHex } from '../../actors/pocket/chain/encoding/hex.ts';
import { seededRandom } from '../../runtime/random.ts';
import { type Keys, modelKeys, realKeys } from './node/keys.ts';
import type { WorldSettings } from './world/settings.ts';
import { World } from './world/world.ts';

function network(keys: Keys, settings: Partial<WorldSettings>, seed = 1n): World {
  return new World(keys, seededRandom(seed), settings).addValidators().start();
}

function reach(world: World, height: number, withinMs: number) {
  const heights = () => world.nodes.map(({ disk }) => disk.committed.length);
  assert.ok(
    world.run(withinMs, () => heights().every((one) => one >= height)),
    `${heights()}`,
  );
}

function proposers(world: World): string[] {
  return world.nodes[0]!.disk.committed.map(({ block }) => toHex(block.header.proposerAddress));
}

test('random leaders: blocks are committed at the interval, by every validator, in an unpredictable order', () => {
  const world = network(modelKeys(4), { election: 'sortition' });
  reach(world, 60, 60 * 1_300);
  const led = proposers(world).slice(0, 60);
  assert.equal(new Set(led).size, 4);
  const timeouts = world.nodes.flatMap(({ events }) => events.filter(({ fact }) => fact === 'timeout'));
  assert.deepEqual(timeouts, []);
  const rotation = led.slice(0, 4);
  assert.notDeepEqual(
    led,
    [...Array(15)].flatMap(() => rotation),
  );
});

test('random leaders: the same holds with real proofs', () => {
  const world = network(realKeys(4), { election: 'sortition' });
  reach(world, 4, 4 * 2_000);
});

test('random leaders: an elected validator that is down costs only its own rounds', () => {
  const world = network(modelKeys(4), { election: 'sortition' });
  reach(world, 2, 10_000);
  const [dead, ...others] = world.nodes;
  dead!.crash();
  assert.ok(world.run(120_000, () => others.every(({ disk }) => disk.committed.length >= 12)));
});

test('random leaders: loss and delay make rounds fail, and the chain continues', () => {
  for (let seed = 1n; seed <= 10n; seed++) {
    const world = network(modelKeys(4), { election: 'sortition' }, seed);
    world.network.conditions = { loss: 0.1, duplication: 0.1, lateness: 0.2, reordering: 0, errorRate: 0 };
    world.run(10_000);
    world.network.conditions = { loss: 0, duplication: 0, lateness: 0, reordering: 0, errorRate: 0 };
    reach(world, Math.max(...world.nodes.map(({ disk }) => disk.committed.length)) + 3, 120_000);
  }
});

test('a header lists every voter, not only those that the leader waited for', () => {
  for (const election of ['round_robin', 'sortition'] as const) {
    const world = network(modelKeys(4), { election });
    reach(world, 12, 20_000);
    const blocks = world.nodes[0]!.disk.committed.slice(2, 12);
    const signers = blocks.map(({ block }) => decodeQc(block.header.quorumCertificate).signatures.length);
    assert.deepEqual(signers, Array(10).fill(4), election);
  }
});
