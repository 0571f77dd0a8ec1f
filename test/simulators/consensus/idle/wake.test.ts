import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isLeader } from '#actors/pocket/consensus/core/state.ts';
import { STEP_PREPARE } from '#chain/consensus/consensus.ts';
import { keyIndexOf, modelKeys } from '../node/keys.ts';
import type { SimulatedNode } from '../node/node.ts';
import { Processor } from '../node/processor.ts';
import { failedRounds, reach } from '../testing.ts';
import { World } from '../world/world.ts';
import { checkWake, type Wake } from './wake.ts';

const FREEZE: Wake = { idleMs: 2_000, failure: 'freeze', step: null, reach: 1, awayMs: 12_000 };

/**
 * An idle chain whose next leader has the first of these stakes.
 * @param online how many of the validators run
 * @returns those, in the order of the stakes
 */
function idleChain(stakes: number[], online = stakes.length): { world: World; nodes: SimulatedNode[] } {
  const keys = modelKeys(stakes.length, { powerOf: (index) => BigInt(stakes[index]!) });
  const world = new World(keys, 1, { blockIntervalMs: 5, emptyBlockIntervalMs: 600_000 }).addValidators();
  const byStake = keys.all.toSorted((one, other) => keyIndexOf(one) - keyIndexOf(other));
  const nodes = byStake.slice(0, online).flatMap(({ address }) => world.nodesOf(address));
  for (const node of nodes) node.start();
  do {
    const height = world.checker.height + 1;
    world.mempools.fill(height);
    reach(world, height, 60_000, nodes);
    world.run(3_000);
  } while (!isLeader(nodes[0]!.state!));
  return { world, nodes };
}

const failedInLastBlock = ({ disk }: SimulatedNode): number => failedRounds(disk.committed.slice(-1));

for (const [fails, failure] of Object.entries({ freezes: 'freeze', restarts: 'process' } as const)) {
  for (const [when, step] of Object.entries({ before: null, after: STEP_PREPARE })) {
    test(`a transfer is committed although its leader ${fails} ${when} its proposal`, () => {
      for (const stakes of [
        [40, 30, 30],
        [40, 40, 20],
        [30, 40, 30],
        [66, 1, 33],
      ])
        checkWake(idleChain(stakes, 2).world, { ...FREEZE, failure, step }, []);
    });
  }
}

test('a replica that cannot end the round waits in it for a leader that every quorum needs', () => {
  const { world, nodes } = idleChain([40, 30, 30], 2);
  checkWake(world, FREEZE, []);
  assert.equal(failedInLastBlock(nodes[0]!), 0);
});

test('a small leader stays in its round while the replicas do', () => {
  const { world, nodes } = idleChain([1, 1, 1, 1]);
  const leader = nodes[0]!;
  leader.processor = new Processor({ blockMs: 10_000, transferMs: 0 }, 0);
  leader.setMempool(1);
  reach(world, leader.height + 1, 30_000);
  assert.equal(failedInLastBlock(leader), 0);
});

test('validators without transactions make a block when another one has left the round', () => {
  const { world, nodes } = idleChain([40, 30, 30], 2);
  const small = nodes[1]!;
  // It is made to leave the round alone.
  small.setMempool(1);
  small.input({ kind: 'trigger' });
  reach(world, small.height + 1, 15_000, nodes);
});

test('a validator that has missed a decision fetches it, although the chain is idle again', () => {
  const { world, nodes } = idleChain([1, 1, 1, 1]);
  const height = world.checker.height + 1;
  world.isolate(nodes[3]!);
  world.mempools.fill(height);
  reach(world, height, 15_000, nodes.slice(0, 3));
  world.run(1_000);
  world.network.heal();
  reach(world, height, 10_000);
});
