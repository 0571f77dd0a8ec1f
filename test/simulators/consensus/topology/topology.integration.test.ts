import assert from 'node:assert/strict';
import { test } from 'node:test';
import { HALT_CAUSES } from '#actors/pocket/rpc/core/health/halt-causes.ts';
import { MESSAGE_VOTE, STEP_COMMIT } from '#chain/consensus/consensus.ts';
import type { Range } from '../../kit/wide-area.ts';
import { parseSimulationArgs, scenarioOf } from '../args.ts';
import { INCIDENTS, TOPOLOGY_FAULTS } from '../faults/faults.ts';
import { failure, simulate } from '../scenario.ts';
import { advance } from '../testing.ts';
import { checkTraffic } from './bounds.ts';
import { dial } from './dialling.ts';
import { runIncident } from './incidents.ts';
import type { Layout, Site } from './layout.ts';
import { warmUp } from './run-topology.ts';
import { checkStatus, STALL_MS } from './status.ts';
import { TopologyWorld } from './topology-world.ts';
import { Transfer } from './transfer.ts';

const open: Site = { role: 'validator', peers: [], isListening: true };
const sentry: Site = { role: 'sentry', peers: [], isListening: true };
const hidden = (...peers: number[]): Site => ({ role: 'hidden', peers, isListening: false });
const fullNode = (...peers: number[]): Site => ({ role: 'full_node', peers, isListening: true });
const times = <T>(count: number, one: T): T[] => Array<T>(count).fill(one);

function layoutOf(stakes: number[], sites = times(stakes.length, open)): Layout {
  return { stakes: stakes.map(BigInt), sites, blocked: [] };
}

function connect(layout: Layout, rttMs: Range = [2, 10], emptyBlockIntervalMs = 500): TopologyWorld {
  return new TopologyWorld(layout, 1, { emptyBlockIntervalMs }).connect(1, { rttMs, kbitPerSecond: null });
}

function running(layout: Layout, rttMs?: Range): TopologyWorld {
  const world = connect(layout, rttMs);
  warmUp(world);
  return world;
}

for (const rttMs of [4, 300]) {
  test(`a hidden validator in a set of 100 votes again after each pause, at a round trip of ${rttMs} ms`, () => {
    const world = connect(layoutOf([100_000, ...times(99, 1)], [open, hidden(100), ...times(98, open), sentry]), [
      rttMs,
      rttMs,
    ]);
    for (const index of [0, 1, 100]) world.nodes[index]!.start();
    for (let pause = 0; pause < 3; pause++) {
      world.run(2_100);
      runIncident(world, { kind: 'pause', victim: world.hosts[1]!, durationMs: 3_000 });
    }
  });
}

test('a validator catches up although a fetch takes longer than a block', () => {
  const world = running(layoutOf([100, ...times(6, 1)]), [300, 300]);
  runIncident(world, { kind: 'outage', victim: world.hosts[1]!, durationMs: 4_000 });
});

test('with sortition, a validator that fetches one block does not miss the next because of it', () => {
  const layout = layoutOf([10, 1, 10, 10], [hidden(4), open, hidden(5), hidden(6), ...times(3, sentry)]);
  for (let durationMs = 500; durationMs <= 5_000; durationMs += 250) {
    const world = new TopologyWorld(layout, 1, { emptyBlockIntervalMs: 500, election: 'sortition' });
    warmUp(world.connect(1, { rttMs: [300, 300], kbitPerSecond: null }));
    runIncident(world, { kind: 'outage', victim: world.hosts[1]!, durationMs });
  }
});

for (const index of [0, 1]) {
  test(`a chain resumes after the repair of a signer that refuses with ${['its floor', 'a stale record'][index]}`, () => {
    const world = running(layoutOf([1, 1, 1]));
    runIncident(world, { kind: 'signer', victim: world.hosts[index]!, durationMs: 200_000 });
  });
}

test('a chain continues after the clocks of a quorum were an hour ahead', () => {
  const world = running(layoutOf([10, 1, 1]));
  runIncident(world, { kind: 'clock', victim: world.hosts[0]!, durationMs: 4_000, clockErrorMs: 3_600_000 });
  advance(world, 5, 10_000);
});

for (const [name, index] of Object.entries({
  'a validator': 0,
  'a hidden validator': 3,
  'a full node': 8,
  'the second layer': 10,
})) {
  test(`a transfer sent to ${name} crosses each link at most twice, and does not come back through full nodes`, () => {
    const layers = [fullNode(0, 1, 2, 5, 6, 7), fullNode(0, 1, 2), fullNode(8, 9)];
    const world = running(
      layoutOf(times(5, 1), [open, open, open, hidden(5, 6), hidden(7), ...times(3, sentry), ...layers]),
    );
    new Transfer(world, world.random, world.hosts[index]!).check();
  });
}

for (const [link, { sentries, peers }] of Object.entries({
  'one hidden validator': { sentries: [4], peers: [7] },
  'two hidden validators and a persistent peer': { sentries: [4, 5], peers: [7, 5] },
})) {
  test(`a transfer reaches a part of the mesh that is linked by ${link}`, () => {
    const validators = [hidden(5, 6, 7), hidden(...sentries), hidden(4), { ...open, peers: [6], isListening: false }];
    const sites = [...validators, { ...sentry, peers, isListening: false }, ...times(3, sentry)];
    const world = running(layoutOf(times(4, 1), sites));
    new Transfer(world, world.random, world.hosts[3]!).check();
  });
}

test('a transfer reaches a validator whose only peer is a busy sentry, from another sentry of the same validator', () => {
  const validators = [hidden(2, 3), { ...open, peers: [2], isListening: false }];
  const sites = [...validators, sentry, { ...sentry, peers: [2] }, ...times(10, fullNode(2))];
  const world = running(layoutOf([1, 1], sites));
  for (let transfer = 0; transfer < 100; transfer++) new Transfer(world, world.random, world.hosts[3]!).check();
});

test('the connection limit has room for two sentries of each validator, and for a full node', () => {
  const validators = [6, 8, 10, 12, 14].map((first) => hidden(first, first + 1));
  const links = dial(layoutOf(times(6, 1), [open, ...validators, ...times(10, sentry), fullNode(0)]));
  assert.equal(links.filter(([from]) => from === 0).length, 11);
});

test('a sentry is found under its second validator', () => {
  const links = dial(
    layoutOf([1, 1, 1], [hidden(3, 4), hidden(4), { ...open, peers: [3], isListening: false }, sentry, sentry]),
  );
  assert.ok(links.some(([from, to]) => from === 2 && to === 4));
});

test('a halt of distant validators falls to a trickle, and their certificates stay known', () => {
  const world = running(layoutOf(times(19, 1)), [100, 200]);
  runIncident(world, { kind: 'outage', victim: world.hosts[12]!, absent: world.hosts.slice(13), durationMs: 65_000 });
});

test('the last messages of a stopped validator do not circle between distant forwarders', () => {
  const world = running(layoutOf([1, 1, 1, 2]), [300, 300]);
  const stopped = world.nodes[3]!;
  stopped.crash();
  world.run(5_000);
  const { height, tip } = world.nodes[0]!.state!;
  const last = stopped.forge({
    type: MESSAGE_VOTE,
    height: height - 1n,
    round: 0,
    step: STEP_COMMIT,
    blockHash: tip.blockHash,
  });
  let copies = 0;
  world.network.filter = (_from, _to, { signature }) => {
    if (signature === last.signature) copies++;
    return true;
  };
  world.nodes[0]!.receive(last, world.nodes[1]!.options.address);
  world.run(60_000);
  assert.ok(copies >= 3 && copies <= 30, `${copies} copies`);
});

for (const rttMs of [150, 300]) {
  test(`the traffic of 40 validators is linear at a round trip of ${rttMs} ms`, () => {
    checkTraffic(running(layoutOf(times(40, 1)), [rttMs, rttMs]), 4);
  });
}

test('the simulator produces every cause of a halt, and status names it', () => {
  const named = INCIDENTS.flatMap((kind) => {
    // The small validator is needed, and almost never leads.
    const world = running(
      layoutOf([500, 1, 1_000, 500, 500, 500], [open, hidden(6), ...times(4, open), sentry, fullNode(0)]),
    );
    const incident = { kind, victim: world.hosts[1]!, absent: [world.hosts[2]!], durationMs: 100_000 };
    return runIncident(world, { ...incident, isRemote: true, clockErrorMs: -30_000 });
  });
  const early = connect(layoutOf(times(4, 1)));
  for (const node of early.nodes) node.clockErrorMs = -2 * STALL_MS;
  early.start().run(STALL_MS);
  named.push(...checkStatus(early, () => ['halt: BEFORE_GENESIS']));
  const idle = connect(layoutOf(times(3, 1)), [2, 10], 600_000);
  idle.mempools.fill();
  warmUp(idle);
  named.push(...runIncident(idle, { kind: 'pause', victim: idle.hosts[1]!, durationMs: 100_000 }));
  assert.deepEqual(new Set(named), new Set(Object.keys(HALT_CAUSES)));
});

test('a seed with a topology gives the same run twice', () => {
  const scenario = scenarioOf(parseSimulationArgs(['--topology'])!, 16);
  assert.deepEqual(simulate(scenario), simulate(scenario));
});

test('a validator votes although each decision reaches it before the proposal', () => {
  // A long empty interval would change this recorded run.
  const faults = TOPOLOGY_FAULTS.filter((fault) => fault !== 'idle');
  assert.ifError(failure({ ...scenarioOf(parseSimulationArgs(['--topology'])!, 153_869), faults }));
});

test('during a halt, peers that have not announced the last block share one poll per second', () => {
  assert.ifError(failure(scenarioOf(parseSimulationArgs(['--topology'])!, 945_209)));
});

test('a certificate that only a validator without sentries has built is not fetched', () => {
  assert.ifError(failure(scenarioOf(parseSimulationArgs(['--topology'])!, 403_907)));
});

test('a full node names a cause when the only peer that announced its next block has stopped answering', () => {
  assert.ifError(failure(scenarioOf(parseSimulationArgs(['--topology'])!, 150_164)));
});
