import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Effect } from '#actors/pocket/consensus/core/effect.ts';
import { isLeader } from '#actors/pocket/consensus/core/state.ts';
import { FIRST_BUDGET_BYTES, MIN_BUDGET_BYTES } from '#actors/pocket/consensus/core/voting/link-budget.ts';
import { eventsOf } from '#actors/pocket/consensus/testing/events.ts';
import {
  decodeQc,
  MESSAGE_PROPOSE,
  STEP_COMMIT,
  STEP_DECIDE,
  STEP_NEWROUND,
  STEP_PRECOMMIT,
  STEP_PREPARE,
} from '#chain/consensus/consensus.ts';
import { drawLeader, epochSchedule } from '#chain/consensus/epoch-schedule.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { modelKeys } from './node/keys.ts';
import { leaves } from './node/ledger.ts';
import type { SimulatedNode } from './node/node.ts';
import type { Protocol } from './node/protocol.ts';
import { reach } from './testing.ts';
import { World } from './world/world.ts';

const STEPS = [STEP_NEWROUND, STEP_PREPARE, STEP_PRECOMMIT, STEP_COMMIT, STEP_DECIDE];

function network(validators: number, options: { manual?: boolean; protocol?: Partial<Protocol> } = {}): World {
  const world = new World(modelKeys(validators), 3, {}, options.protocol);
  return world.addValidators(() => ({ manual: options.manual ?? false })).start();
}

/** Runs an action once, just before this step is first proposed at height 2. */
function atProposal(world: World, step: number, happen: (leader: SimulatedNode) => void) {
  let done = false;
  world.intercept = (node, effect) => {
    if (done || !proposes(effect, step)) return true;
    done = true;
    happen(node);
    return false;
  };
}

function proposes(effect: Effect, step: number): boolean {
  if (effect.kind !== 'broadcast') return false;
  const { message } = effect;
  return message.height === 2n && message.step === step && message.type === MESSAGE_PROPOSE;
}

test('seven validators in a line topology make progress, although three that appear fully connected are silent', () => {
  const world = new World(modelKeys(10), 3).addValidators((index) => ({ liar: index < 6 && index % 2 === 0 }));
  const liars = world.nodes.filter(({ options }) => options.liar);
  for (const liar of liars) {
    const onReceive = () => undefined;
    liar.hooks = { onSend: () => [], onReceive, onForward: () => null, claims: (one) => one, serves: () => [] };
  }
  const { honest } = world;
  const line = honest.slice(1).map((node, at) => [honest[at]!, node] as const);
  world.mesh.connect(world.nodes, [...line, ...liars.flatMap((liar) => honest.map((node) => [liar, node] as const))]);
  reach(world.start(), 5, 300_000, honest);
});

for (const step of STEPS) {
  // Version 4 sends no NEWROUND in a healthy network, and version 6 no PRECOMMIT.
  const version = { [STEP_NEWROUND]: 3, [STEP_PRECOMMIT]: 5 }[step];
  const options = version ? { protocol: { version } } : {};

  test(`the leader crashes while sending step ${step}: the others continue without it, and it catches up`, () => {
    const world = network(4, options);
    let dead: SimulatedNode | undefined;
    atProposal(world, step, (leader) => {
      dead = leader;
      leader.crash();
    });
    const others = () => world.nodes.filter((node) => node !== dead);
    assert.ok(world.run(60_000, () => dead !== undefined && others().every((node) => node.height >= 6)));
    dead!.start();
    reach(world, 8);
  });

  test(`all four validators crash together while a leader sends step ${step}`, () => {
    const world = network(4, options);
    let fell = false;
    atProposal(world, step, () => {
      fell = true;
      for (const node of world.nodes) {
        node.crash();
        world.after(100, () => node.start());
      }
    });
    reach(world, 5);
    assert.ok(fell);
  });
}

test('blocks are committed at the interval, in round 0, and nothing is refused or rejected', () => {
  const world = network(4);
  reach(world, 10, 10 * 1_500);
  for (const node of world.nodes) {
    assert.deepEqual(eventsOf(node, 'timeout'), []);
    assert.deepEqual(eventsOf(node, 'refused'), []);
    assert.deepEqual(eventsOf(node, 'rejected'), []);
    assert.ok(Math.min(...intervalsMs(node)) >= 1_000, 'empty blocks keep the longer interval');
  }
});

/** The node that leads round 0 of a height of epoch 1, whose seed is the genesis hash. Call it before block 1. */
function leaderAt(world: World, at: bigint): SimulatedNode {
  const { blockHash: seed, epoch } = world.nodes[0]!.disk.tip();
  const schedule = epochSchedule({ seed, leaders: epoch!.nextLeaders }, world.keys.validators);
  return world.nodesOf(drawLeader(schedule, new Set(), at, 0).address)[0]!;
}

function intervalsMs(node: SimulatedNode): number[] {
  const times = node.disk.committed.map(({ block }) => Number(block.header.timestamp_ms));
  return times.slice(1).map((time, index) => time - times[index]!);
}

function assertNoDelay(world: World, blocks: number) {
  reach(world, blocks);
  assert.deepEqual(
    world.nodes.flatMap((node) => eventsOf(node, 'timeout')),
    [],
  );
  const intervals = intervalsMs(world.nodes[0]!);
  assert.ok(Math.max(...intervals) < 1_100, `${intervals}`);
}

test('a node of 50 sends at most 35 KB and 12 messages per block, and all votes are in the headers', () => {
  const world = network(50);
  reach(world, 4);
  const { bytes, messages } = world.sent;
  assert.ok(bytes / 50 / 4 <= 35_000 && messages / 50 / 4 <= 12, `${bytes} bytes in ${messages} messages`);
  const { quorumCertificate } = world.nodes[0]!.disk.committed[3]!.block.header;
  assert.ok(decodeQc(quorumCertificate).signatures.length >= 48);
});

test('no block is delayed if every DECIDE is lost', () => {
  const world = network(7);
  world.network.filter = (_from, _to, { step }) => step !== STEP_DECIDE;
  assertNoDelay(world, 9);
});

test('a leader that commits before it can sign DECIDE announces the decision with its NEWROUND', () => {
  const world = network(7);
  const leader = leaderAt(world, 2n);
  leaderAt(world, 3n).crash();
  world.intercept = (_node, effect) =>
    !(effect.kind === 'ask' && effect.ask.kind === 'sign' && effect.ask.request.step === STEP_DECIDE);
  assert.ok(world.run(60_000, () => leader.height === 2));
  assert.ok(world.run(200, () => world.nodes.every((node) => !node.up || node.height === 2)));
});

test('no block is delayed in a ring, where most NEWROUND messages are forwarded to the leader', () => {
  const world = network(6);
  const { nodes } = world;
  world.mesh.connect(
    nodes,
    nodes.map((node, at) => [node, nodes[(at + 1) % nodes.length]!] as const),
  );
  assertNoDelay(world, 8);
});

test('an offline leader costs one timeout, although replicas do not hear of each other at first', () => {
  const world = network(7);
  const dead = leaderAt(world, 3n);
  dead.crash();
  const other = leaderAt(world, 2n);
  assert.ok(world.run(60_000, () => other.height === 3));
  const { emptyBlockIntervalMs, timeoutMs } = world.settings;
  const tookMs = intervalsMs(other)[1]!;
  // The block of round 1 waits for no interval of its own.
  assert.ok(tookMs < emptyBlockIntervalMs + timeoutMs + 200, `${tookMs} ms`);
});

test('a transaction shortens the wait for the next block', () => {
  const world = network(4);
  reach(world, 2);
  const { timestamp_ms } = world.nodes[0]!.disk.tip();
  world.run(600);
  for (const node of world.nodes) node.setMempool(1);
  reach(world, 3);
  const intervalMs = Number(world.nodes[0]!.disk.tip().timestamp_ms - timestamp_ms);
  assert.ok(intervalMs >= 500 && intervalMs < 900, `${intervalMs} ms`);
});

test('a block that one validator decided alone is proposed again and decided by the others', () => {
  const world = network(4);
  let proposed = '';
  let decider: SimulatedNode | undefined;
  // The next leaders would decide from the COMMIT votes.
  world.network.filter = (_, to, { type, height, round }) =>
    height !== 2n || round > 0 || type === MESSAGE_PROPOSE || isLeader(world.nodes[to.index]!.state!);
  world.intercept = (node, effect) => {
    if (proposes(effect, STEP_PREPARE) && effect.kind === 'broadcast') proposed ||= toHex(effect.message.blockHash!);
    if (!proposes(effect, STEP_DECIDE) || decider) return true;
    decider = node;
    world.isolate(node);
    return false;
  };
  const others = () => world.nodes.filter((node) => node !== decider);
  assert.ok(world.run(60_000, () => decider !== undefined && others().every((node) => node.height >= 2)));
  world.run(50);
  for (const node of others()) {
    assert.equal(toHex(node.disk.committed[1]!.hash), proposed);
    const decision = eventsOf(node, 'committed').find((event) => event.height === 2n);
    assert.ok(decision && decision.round > 0);
  }
  world.network.heal();
  reach(world, 5);
});

test('a validator that leaves the set has its blocks pushed', () => {
  const world = network(5);
  const leaving = world.nodes[4]!;
  world.pool.push(leaves(4));
  reach(world, 10);
  leaving.events.length = 0;
  reach(world, 20);
  const outcomes = eventsOf(leaving, 'fetched').map(({ outcome }) => outcome);
  assert.deepEqual(new Set(outcomes), new Set(['pushed']));
});

test('a node that joins late fetches the blocks that it missed', () => {
  const world = network(4);
  const late = world.nodes[3]!;
  late.crash();
  assert.ok(world.run(120_000, () => world.nodes[0]!.height >= 40));
  late.start();
  world.run(5_000);
  assert.ok(late.height >= 40);
  assert.equal(eventsOf(late, 'behind').length, 1);
  assert.equal(eventsOf(late, 'caughtUp').length, 1);
});

test('one clock that is ahead by less than the allowed drift does not stop the others', () => {
  const world = new World(modelKeys(4), 1);
  world.addValidators((index) => ({ skewMs: index === 0 ? 4_000 : 0 })).start();
  reach(world, 10, 15_000);
});

test('a clock that exceeds the allowed drift only gets its proposals rejected', () => {
  const world = new World(modelKeys(4), 1);
  world.addValidators((index) => ({ skewMs: index === 0 ? 60_000 : 0 })).start();
  reach(world, 8);
  assert.notEqual(eventsOf(world.nodes[1]!, 'rejected').length, 0);
  assert.ok(eventsOf(world.nodes[1]!, 'rejected').every(({ reason }) => reason === 'time_ahead'));
});

test('a validator that is too busy for a tick forgets old lies and lowered size limits', () => {
  const world = new World(modelKeys(4), 1, { resendMs: 60_000 }).addValidators().start();
  reach(world, 1);
  const state = Object.assign(world.nodes[0]!.state!, {
    blockBudget: MIN_BUDGET_BYTES,
    sharedBudget: MIN_BUDGET_BYTES,
  });
  const peer = Object.assign([...state.sync.peers.values()][0]!, { lies: 1, penaltyEndMs: state.nowMs });
  reach(world, 3);
  assert.deepEqual([peer.lies, state.blockBudget, state.sharedBudget], [1, MIN_BUDGET_BYTES, MIN_BUDGET_BYTES]);
  for (const node of world.nodes) node.clockErrorMs = 600_000;
  reach(world, 5);
  assert.deepEqual([peer.lies, state.blockBudget, state.sharedBudget], [0, null, FIRST_BUDGET_BYTES]);
});

test('manual mode: each trigger commits one block', () => {
  const world = network(4, { manual: true });
  world.run(60_000);
  assert.ok(world.nodes.every((node) => node.height === 0 && node.state!.view.round === 0));
  for (const node of world.nodes) node.input({ kind: 'trigger' });
  world.run(60_000);
  for (const node of world.nodes) {
    const { state } = node;
    assert.deepEqual([node.height, state!.height, state!.view.round, state!.view.step], [1, 2n, 0, STEP_NEWROUND]);
    assert.deepEqual(
      eventsOf(node, 'committed').map(({ round }) => round),
      [0],
    );
  }
  for (const node of world.nodes) node.input({ kind: 'trigger' });
  world.run(60_000);
  assert.ok(world.nodes.every((node) => node.height === 2 && node.state!.height === 3n));
});

test('manual mode: the others join once more validators have started than may be faulty, and continue when the mode is turned off', () => {
  const world = network(4, { manual: true });
  world.nodes[0]!.input({ kind: 'trigger' });
  world.run(10_000);
  assert.ok(
    world.nodes.every((node) => node.height === 0),
    'one validator alone may be faulty',
  );
  world.nodes[1]!.input({ kind: 'trigger' });
  world.run(10_000);
  assert.ok(world.nodes.every((node) => node.height === 1));
  for (const node of world.nodes) node.input({ kind: 'setManual', manual: false });
  reach(world, 5);
});
