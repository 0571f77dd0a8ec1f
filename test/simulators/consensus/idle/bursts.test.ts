import assert from 'node:assert/strict';
import { test } from 'node:test';
import { STEP_NEWROUND } from '#chain/consensus/consensus.ts';
import { LATEST_VERSION, RULES_SINCE } from '#chain/governance/versions.ts';
import { RandomSource } from '../../kit/random-source.ts';
import { modelKeys } from '../node/keys.ts';
import type { NodeOptions } from '../node/node.ts';
import { advance, reach } from '../testing.ts';
import { World } from '../world/world.ts';
import { createBurstWorld, runBursts } from './bursts.ts';

/** Four validators with the default intervals, after six empty blocks. */
function idleChain(optionsOf?: (index: number) => Partial<NodeOptions>): World {
  const world = new World(modelKeys(4), 1).addValidators(optionsOf).start();
  reach(world, 6);
  return world;
}

/** The times between the last blocks. */
function lastGapsMs({ nodes }: World, count: number): number[] {
  const times = nodes[0]!.disk.committed.slice(-count - 1).map(({ block }) => Number(block.header.timestamp_ms));
  return times.slice(1).map((timeMs, at) => timeMs - times[at]!);
}

/** Whether each of so many payments, one after the other, came before the interval had passed. */
function payInTurn(world: World, payments: number): boolean[] {
  for (let paid = 0; paid < payments; paid++) {
    world.mempools.fill(world.checker.height + 1);
    advance(world, 1);
  }
  return lastGapsMs(world, payments).map((gapMs) => gapMs < 500);
}

test('an idle chain saves three intervals, and saves them again', () => {
  const world = idleChain();
  assert.deepEqual(payInTurn(world, 6), [true, true, true, false, false, false]);
  advance(world, 2);
  assert.deepEqual(payInTurn(world, 4), [true, true, false, false]);
});

test('leaders without early blocks always wait for the interval', () => {
  const world = idleChain(() => ({ lacksEarlyBlocks: true }));
  assert.deepEqual(payInTurn(world, 3), [false, false, false]);
});

test('no block is early on a protocol version that can slash a validator for a few missed blocks', () => {
  for (const version of [RULES_SINCE.downtimeFloor - 1, RULES_SINCE.downtimeFloor]) {
    const world = new World(modelKeys(4), 1, {}, { version }).addValidators().start();
    reach(world, 6);
    assert.deepEqual(payInTurn(world, 1), [version === RULES_SINCE.downtimeFloor]);
  }
});

test('under sortition, a leader is early only if it knows all candidates', () => {
  const world = new World(modelKeys(4), 1, { election: 'sortition' }).addValidators().start();
  reach(world, 6);
  assert.deepEqual(payInTurn(world, 1), [true]);
  const late = world.nodes[3]!;
  world.filterSent = (node, outbound) =>
    outbound.filter(({ message }) => node !== late || message.step !== STEP_NEWROUND);
  advance(world, 1);
  assert.deepEqual(payInTurn(world, 1), [false]);
});

test('the transactions of the parent cause no early block', () => {
  const world = idleChain();
  // Utility has not yet reported what the next block leaves.
  for (const node of world.nodes) node.input({ kind: 'mempool', transactions: 1, height: 6n });
  advance(world, 2);
  assert.deepEqual(
    lastGapsMs(world, 2).map((gapMs) => gapMs < 500),
    [true, false],
  );
});

test('under load, blocks follow each other at exactly the interval, also after a restart', () => {
  const world = idleChain();
  world.mempools.fill();
  advance(world, 6);
  world.nodes[1]!.crash();
  world.nodes[1]!.start();
  advance(world, 20);
  assert.deepEqual(new Set(lastGapsMs(world, 8)), new Set([500]));
});

test('a clock that is ahead does not raise the block rate', () => {
  const world = idleChain((index) => ({ skewMs: index === 0 ? 3_000 : 0 }));
  world.mempools.fill();
  const beganMs = world.nowMs;
  advance(world, 60);
  assert.ok(world.nowMs - beganMs >= 55 * 500, `${world.nowMs - beganMs} ms`);
});

test('bursts keep the limit on the block rate, with restarts, wrong clocks and both kinds of leader', () => {
  for (let seed = 1; seed <= 12; seed++)
    runBursts(createBurstWorld(seed, LATEST_VERSION).start(), RandomSource.of(seed, 'bursts'));
});
