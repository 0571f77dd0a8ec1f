import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isLeader } from '#actors/pocket/consensus/core/state.ts';
import { FIRST_BUDGET_BYTES, MIN_BUDGET_BYTES } from '#actors/pocket/consensus/core/voting/link-budget.ts';
import {
  type ConsensusMessage,
  MESSAGE_PROPOSE,
  MESSAGE_VOTE,
  STEP_NEWROUND,
  STEP_PREPARE,
} from '#chain/consensus/consensus.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { LATEST_VERSION } from '#chain/governance/versions.ts';
import { modelKeys } from './node/keys.ts';
import { World } from './world/world.ts';

interface Options {
  rttMs: number;
  validators?: number;
  protocolVersion?: number;
  intervalMs?: number;
}

/** A network that has committed two blocks. */
function network({ rttMs, validators = 4, protocolVersion = LATEST_VERSION, intervalMs = 1 }: Options): World {
  const keys = modelKeys(validators);
  const settings = { blockIntervalMs: intervalMs, emptyBlockIntervalMs: intervalMs };
  const world = new World(keys, 3, settings, { version: protocolVersion });
  world.network.spread(1, { rttMs: [rttMs, rttMs], kbitPerSecond: null });
  world.addValidators().start();
  advance(world, 2);
  return world;
}

/** Commits more blocks. @returns the messages that were sent, and the mean block interval in virtual time */
function advance(world: World, blocks: number) {
  const [goal, startMs] = [world.checker.height + blocks, world.nowMs];
  const sent: ConsensusMessage[] = [];
  world.filterSent = (_, outbound) => {
    sent.push(...outbound.map(({ message }) => message));
    return outbound;
  };
  assert.ok(world.run(60_000, () => world.checker.height >= goal));
  return { sent, intervalMs: (world.nowMs - startMs) / blocks };
}

const countOf = (sent: ConsensusMessage[], type: number, step: number, height: bigint) =>
  sent.filter((one) => one.type === type && one.step === step && one.height === height).length;

for (const [options, delays] of [
  [{ validators: 4 }, 3],
  [{ validators: 4, protocolVersion: 5 }, 4],
  [{ validators: 4, protocolVersion: 3 }, 4],
  [{ validators: 33 }, 4],
] as const) {
  test(`a block takes ${delays} delays with ${JSON.stringify(options)}`, () => {
    assert.equal(Math.floor(advance(network({ rttMs: 400, ...options }), 4).intervalMs / 200), delays);
  });
}

test('votes go to all validators only across a distance', () => {
  const votes = (rttMs: number) => countOf(advance(network({ rttMs }), 3).sent, MESSAGE_VOTE, STEP_PREPARE, 4n);
  assert.deepEqual([votes(30), votes(100)], [3, 12]);
});

test('a network that waits for its next block sends NEWROUND only before protocol version 4', () => {
  const newRounds = (protocolVersion: number) => {
    const { sent } = advance(network({ rttMs: 2, protocolVersion, intervalMs: 500 }), 3);
    return countOf(sent, MESSAGE_PROPOSE, STEP_NEWROUND, 4n);
  };
  assert.deepEqual([newRounds(3), newRounds(4)], [6, 0]);
});

test('a restarted leader waits for a quorum, which answers its NEWROUND at once', () => {
  const world = network({ rttMs: 2, intervalMs: 500 });
  world.run(100);
  const leader = world.nodes.find(({ state }) => isLeader(state!))!;
  leader.crash();
  leader.start();
  const { sent, intervalMs } = advance(world, 1);
  assert.equal(countOf(sent, MESSAGE_PROPOSE, STEP_NEWROUND, 3n), 6);
  assert.ok(intervalMs < 500, `${intervalMs} ms`);

  world.run(100);
  const next = world.nodes.find(({ state }) => isLeader(state!))!;
  world.isolate(next);
  next.crash();
  next.start();
  world.run(10_000);
  assert.ok(next.record.step <= STEP_NEWROUND, 'alone, it signs no proposal');
});

test('a flood of conflicting votes leaves one in the tally, and is reported as a double sign', () => {
  const world = network({ rttMs: 300 });
  world.run(100);
  const [receiver, sender] = world.nodes.filter(({ state }) => !isLeader(state!));
  const { height, view } = receiver!.state!;
  for (let number = 0; number < 50; number++) {
    const blockHash = new Uint8Array(32).fill(number);
    const vote = sender!.forge({ type: MESSAGE_VOTE, height, round: 0, step: STEP_PREPARE, blockHash });
    receiver!.receive(vote, sender!.options.address);
  }
  const own = view.votes.get(STEP_PREPARE)!.filter(({ address }) => toHex(address) === toHex(sender!.options.address));
  assert.equal(own.length, 1);
  assert.equal(receiver!.evidence.length, 1);
});

/** The limit of each proposal, with blocks of 600 KB. `isFirst` if it is its leader's first one. */
function budgets(kbitPerSecond: number, blocks: number, filter: World['network']['filter'] = () => true) {
  const world = new World(modelKeys(4), 3, { maxBlockBytes: 1_000_000, emptyBlockIntervalMs: 500 });
  world.network.spread(1, { rttMs: [100, 100], kbitPerSecond: [kbitPerSecond, kbitPerSecond] });
  world.network.filter = filter;
  world.paddingBytes = 600_000;
  world.addValidators();
  const limits: { leader: string; bytes: number; isFirst: boolean }[] = [];
  world.intercept = ({ name }, effect) => {
    if (effect.kind !== 'ask' || effect.ask.kind !== 'propose') return true;
    limits.push({ leader: name, bytes: effect.ask.maxBytes!, isFirst: limits.every(({ leader }) => leader !== name) });
    return true;
  };
  world.start();
  advance(world, blocks);
  return limits;
}

test("a distant leader's first block may be twice as large as another leader's fast block", () => {
  const [first, second] = budgets(100_000, 3).filter(({ isFirst }) => isFirst);
  assert.equal(first!.bytes, FIRST_BUDGET_BYTES);
  assert.ok(second!.bytes > 1_200_000 && second!.bytes < 1_220_000, `${second!.bytes} bytes`);
});

test('a slow block lowers the budget of its own leader only', () => {
  const limits = budgets(3_200, 5);
  assert.ok(limits.every(({ isFirst, bytes }) => !isFirst || bytes === FIRST_BUDGET_BYTES));
  // 400 KB take a second, which is half of a round.
  const { bytes } = limits.find(({ isFirst }) => !isFirst)!;
  assert.ok(bytes > 350_000 && bytes < 420_000, `${bytes} bytes`);
});

test('after a block that never arrived, the next leader proposes a small one', () => {
  const limits = budgets(100_000, 1, (_from, _to, { block, round }) => !block || round > 0);
  assert.deepEqual([limits[0]!.bytes, limits[1]!.bytes], [FIRST_BUDGET_BYTES, MIN_BUDGET_BYTES]);
});
