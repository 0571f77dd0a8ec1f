import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isLeader } from '#actors/pocket/consensus/core/state.ts';
import { expectedLeader } from '#actors/pocket/consensus/core/voting/schedule.ts';
import { eventsOf } from '#actors/pocket/consensus/testing/events.ts';
import { decodeQc, MESSAGE_VOTE, STEP_COMMIT, STEP_PREPARE } from '#chain/consensus/consensus.ts';
import { drawLeader, EPOCH_ABSENT_AFTER_BLOCKS, epochSchedule } from '#chain/consensus/epoch-schedule.ts';
import { FIRST_OPEN_ROUND } from '#chain/consensus/leader-schedule.ts';
import { toHex } from '#chain/encoding/hex.ts';
import type { LeaderElection } from '#chain/genesis/genesis.ts';
import type { Committed } from './node/disk.ts';
import { type Keys, modelKeys } from './node/keys.ts';
import { joins, leaves } from './node/ledger.ts';
import type { SimulatedNode } from './node/node.ts';
import type { Protocol } from './node/protocol.ts';
import { extend, failedRounds, missedBy, startUnderLoad, turnsOf } from './testing.ts';
import { World } from './world/world.ts';

/** The leaders of protocol version 5. */

const ELECTIONS = ['round_robin', 'sortition'] as const;
const STAKES = { powerOf: (index: number): bigint => BigInt(1_000 + 10 * index) };
/** A new chain, and the upgrades. */
const HISTORIES = [undefined, ...[2, 3, 4].map((from) => ({ from, height: 5n }))];

/** Has a node for every key, also for those outside the genesis set. */
function network(keys: Keys, election: LeaderElection = 'round_robin', protocol: Partial<Protocol> = {}): World {
  const world = new World(keys, 3, { election }, protocol);
  for (const { address } of keys.all) world.add({ address });
  return world;
}

function outsiders({ nodes, keys }: World): SimulatedNode[] {
  return nodes.filter(({ options }) => !keys.validators.byAddress(toHex(options.address)));
}

function proposersOf(blocks: readonly Committed[]): string[] {
  return blocks.map(({ block }) => toHex(block.header.proposerAddress));
}

function assertNoDelay({ settings }: World, chain: readonly Committed[]): void {
  const times = chain.map(({ block }) => Number(block.header.timestamp_ms));
  const intervals = times.slice(1).map((time, index) => time - times[index]!);
  assert.deepEqual(new Set(intervals), new Set([settings.blockIntervalMs]));
}

/** The result asserts that each validator knew the next leader when it voted COMMIT. */
function watchForecasts(world: World): () => void {
  const forecasts: { height: bigint; leader: string }[] = [];
  world.intercept = ({ state }, effect) => {
    const request = effect.kind === 'ask' && effect.ask.kind === 'sign' ? effect.ask.request : null;
    if (request?.type !== MESSAGE_VOTE || request.step !== STEP_COMMIT) return true;
    const height = request.height + 1n;
    forecasts.push({ height, leader: toHex(expectedLeader(state!, height, 0).address) });
    return true;
  };
  return () => {
    const views = world.nodes.flatMap((node) => eventsOf(node, 'view')).filter(({ round }) => round === 0);
    assert.ok(forecasts.length > 0);
    for (const { height, leader } of forecasts)
      assert.equal(leader, views.find((view) => view.height === height)?.leader, `height ${height}`);
  };
}

for (const upgrade of HISTORIES) {
  const history = upgrade ? `after version ${upgrade.from}` : 'on a new chain';

  test(`${history}, the first block has the earlier leader, and each later one is drawn and known a height ahead`, () => {
    const world = network(modelKeys(7, STAKES), 'round_robin', { upgrade });
    const assertForecasts = watchForecasts(world);
    const chain = startUnderLoad(world.nodes);
    extend(world, chain, 15);
    const first = Number(upgrade?.height ?? 1n);
    const earlier = network(world.keys, 'round_robin', { version: upgrade?.from ?? 4 });
    const earlierChain = startUnderLoad(earlier.nodes);
    extend(earlier, earlierChain, first);
    const drawn = chain.slice(first - 1, -1).map(({ state, block }) => {
      const schedule = epochSchedule(state.epoch!, state.validators);
      return toHex(drawLeader(schedule, new Set(), block.header.height + 1n, 0).address);
    });
    assert.deepEqual(proposersOf(chain), [...proposersOf(earlierChain), ...drawn]);
    assertForecasts();
  });

  test(`${history}, the end of an epoch delays no block, also with a single validator`, () => {
    for (const election of ELECTIONS) {
      for (const validators of [1, 4]) {
        const world = network(modelKeys(validators, STAKES), election, { upgrade });
        const chain = startUnderLoad(world.nodes);
        extend(world, chain, 14);
        assert.ok(chain.at(-1)!.state.epoch!.number >= 3n);
        assertNoDelay(world, chain);
      }
    }
  });

  test(`${history}, a validator keeps a proposal that arrives before it has committed the parent`, () => {
    const world = new World(modelKeys(4, STAKES), 3, { blockIntervalMs: 1 }, { upgrade }).addValidators();
    const [chain, slow] = [startUnderLoad(world.nodes), world.nodes[3]!];
    // The others need its vote, so it is never more than a height behind.
    world.network.filter = (from, _to, { type }) => from.index > 0 || type !== MESSAGE_VOTE;
    const [input, receive] = [slow.input.bind(slow), slow.receive.bind(slow)];
    let early = 0;
    slow.input = (one) => (one.kind === 'committed' ? world.after(100, () => input(one)) : input(one));
    slow.receive = (message, from) => {
      const isAfterEpoch = message.height - 1n === slow.state!.tip.epoch?.lastHeight;
      if (message.step === STEP_PREPARE && isAfterEpoch) early++;
      receive(message, from);
    };
    extend(world, chain, 20);
    assert.ok(early > 0);
    assert.ok(eventsOf(slow, 'drop').every(({ reason }) => reason !== 'not_leader'));
  });
}

for (const election of ELECTIONS) {
  test(`${election}: with one of four dead, no round times out after 32 blocks, and it leads again once it signs`, () => {
    for (const index of [0, 1, 2, 3]) {
      const world = network(modelKeys(4, STAKES), election);
      const assertForecasts = watchForecasts(world);
      const [dead, others] = [world.nodes[index]!, world.nodes.toSpliced(index, 1)];
      const chain = startUnderLoad(others);
      extend(world, chain, 50);
      assertForecasts();
      const timeouts = others.flatMap((node) => eventsOf(node, 'timeout'));
      assert.ok(timeouts.every(({ height, round }) => height <= 32n && round === 0));
      // A dead validator sends no proof, so sortition passes over it from the start.
      if (election === 'round_robin') assert.ok(failedRounds(chain.slice(12)) > 0, 'ten missed blocks cost no turn');
      dead.start();
      assert.ok(world.run(60_000, () => turnsOf(dead, chain) > 0));
    }
  });

  for (const firstRound of [0, FIRST_OPEN_ROUND]) {
    test(`${election}: three newcomers go on without their dead founder, from round ${firstRound}`, () => {
      const world = network(modelKeys(1, { ...STAKES, waiting: 3 }), election, { epochBlocks: 1_200n });
      const newcomers = outsiders(world);
      const founder = world.nodes.find((node) => !newcomers.includes(node))!;
      world.mesh.connect(
        world.nodes,
        world.nodes.flatMap((a) => world.nodes.slice(0, a.index).map((b) => [a, b] as const)),
      );
      const chain = startUnderLoad([...newcomers, founder]);
      extend(world, chain, 2);
      world.pool.push(...newcomers.map(({ index }) => joins(index)));
      extend(world, chain, 6);
      assert.equal(turnsOf(founder, chain), 6);
      founder.crash();
      world.network.filter = (_from, _to, { step, round }) => step !== STEP_PREPARE || round >= firstRound;
      extend(world, chain, 12);
      assert.ok(chain.slice(6).every(({ commitQc }) => decodeQc(commitQc).round >= firstRound));
    });
  }

  test(`${election}: a newcomer votes at once, and leads from the second epoch after its stake`, () => {
    const powerOf = (index: number): bigint => (index < 3 ? 1_000n : 30_000n);
    const world = network(modelKeys(3, { waiting: 1, powerOf }), election, { epochBlocks: 8n });
    const newcomer = outsiders(world)[0]!;
    const chain = startUnderLoad(world.nodes);
    extend(world, chain, 2);
    world.pool.push(joins(newcomer.index));
    // No block is decided without its vote. Epochs end at heights 1, 9 and 17.
    extend(world, chain, 25);
    assert.equal(chain[4]!.voters.list.length, 4);
    assert.equal(turnsOf(newcomer, chain.slice(0, 17)), 0);
    assert.ok(turnsOf(newcomer, chain.slice(17)) > 4);
  });

  test(`${election}: within an epoch, neither other blocks nor a validator that leaves move another one's turn`, () => {
    const keys = modelKeys(5, STAKES);
    const [stayed, left] = [[], [leaves(4)]].map((transactions) => {
      const world = network(keys, election, { epochBlocks: 1_200n });
      world.pool.push(...transactions);
      const chain = startUnderLoad(world.nodes);
      extend(world, chain, 30);
      return proposersOf(chain.slice(1));
    }) as [string[], string[]];
    const moved = stayed.filter((proposer, index) => proposer !== left[index]);
    assert.deepEqual(new Set(moved), new Set([toHex(keys.all[4]!.address)]));
  });

  test(`${election}: if the others do not propose, an absent validator leads, but not before round 4`, () => {
    const world = network(modelKeys(4, STAKES), election);
    const [absent, ...others] = world.nodes as [SimulatedNode, ...SimulatedNode[]];
    const last = EPOCH_ABSENT_AFTER_BLOCKS + 1;
    world.network.filter = (from, _to, { type }) => from !== absent || type !== MESSAGE_VOTE;
    // Its own proposals would contain its vote.
    world.intercept = (node, effect) =>
      effect.kind !== 'ask' || effect.ask.kind !== 'propose' || (node === absent) === effect.ask.height > last;
    const chain = startUnderLoad([...others, absent]);
    extend(world, chain, last + 1);
    assert.equal(missedBy(absent, chain)[last - 1], EPOCH_ABSENT_AFTER_BLOCKS);
    assert.ok(failedRounds(chain.slice(last)) >= FIRST_OPEN_ROUND);
  });
}

test('COMMIT votes reach the leader after an upgrade from version 3, whose tips do not show who is absent', () => {
  const keys = modelKeys(8, { powerOf: (index) => (index === 0 ? 3n : 1n) });
  // The votes are counted while the leader waits for the interval.
  const world = new World(keys, 3, { earlyBlocks: false }, { upgrade: { from: 3, height: 34n } }).addValidators();
  const running = world.nodes.filter(({ index }) => keys.all[index]!.power === 1n);
  extend(world, startUnderLoad(running), 34);
  world.run(150);
  const { commitVotes, leaders, height: next } = running.find(({ state }) => isLeader(state!))!.state!;
  assert.equal([...commitVotes.values()].filter((vote) => vote.height === next - 1n).length, running.length);
  const expected = drawLeader(leaders.current.draws!, new Set(), next, 0);
  assert.equal(expected.power, 3n, 'the dead validator must be drawn after the upgrade: choose another height');
});
