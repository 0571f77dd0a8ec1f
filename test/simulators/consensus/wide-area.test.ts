import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Input } from '#actors/pocket/consensus/core/input.ts';
import { Timeline } from '../kit/timeline.ts';
import { WideArea, type WideAreaProfile } from '../kit/wide-area.ts';
import { modelKeys } from './node/keys.ts';
import { type Scenario, simulate } from './scenario.ts';
import { reach } from './testing.ts';
import { World } from './world/world.ts';

/** 100 bytes a millisecond. */
const DISTANT: WideAreaProfile = { rttMs: [300, 300], kbitPerSecond: [800, 800] };

/** Four validators on distant links, with blocks of 10 KB. */
function distantNetwork(): World {
  const world = new World(modelKeys(4), 3);
  world.network.spread(1, DISTANT);
  world.paddingBytes = 10_000;
  return world.addValidators();
}

/** Three validators have committed five blocks. The last node, which has never run, requests them from the first. */
function requestBlocks(timeoutMs: number, meanwhile: (world: World) => void = () => undefined) {
  const world = distantNetwork();
  const [server, client] = [world.nodes[0]!, world.nodes[3]!];
  for (const node of world.nodes.slice(0, 3)) node.start();
  reach(world, 5, 60_000, [server]);
  world.network.filter = () => false;
  world.run(1_000);
  const responses: Input[] = [];
  const beganMs = world.nowMs;
  const request = { kind: 'fetchBlocks', from: server.options.address, height: 1n, count: 5, timeoutMs } as const;
  world.fetch(client, { id: 1, request, respond: (input) => responses.push(input) });
  meanwhile(world);
  assert.ok(world.run(60_000, () => responses.length > 0));
  const response = responses[0]!;
  return { outcome: response.kind === 'failed' ? response.code : response.kind, afterMs: world.nowMs - beganMs };
}

test('a link sends one message at a time, and its directions are independent', () => {
  const timeline = new Timeline();
  const links = new WideArea(timeline, 1, DISTANT);
  assert.equal(links.link(0, 1).transmit(10_000), 250);
  assert.equal(links.link(0, 1).transmit(100), 251);
  assert.equal(links.link(1, 0).transmit(100), 151);
  timeline.run(200);
  assert.equal(links.link(0, 1).transmit(100), 151);
});

test('each pair of nodes has its own delay within the range, the same in both directions', () => {
  const links = new WideArea(new Timeline(), 1, { rttMs: [100, 300], kbitPerSecond: null });
  const delays = [1, 2, 3, 4, 5].map((other) => {
    assert.equal(links.link(0, other).transmit(1e9), links.link(other, 0).delayMs);
    return links.link(0, other).delayMs;
  });
  assert.ok(new Set(delays).size > 1 && delays.every((delayMs) => delayMs >= 50 && delayMs <= 150), `${delays}`);
});

test('a sync request takes two round trips and the time to send its blocks, even beyond its timeout', () => {
  const { outcome, afterMs } = requestBlocks(700);
  assert.equal(outcome, 'blocks');
  assert.ok(afterMs > 600 + 500 && afterMs < 600 + 600, `${afterMs} ms`);
});

test('a sync request times out behind other traffic', () => {
  const congest = (world: World) => void world.network.wideArea?.link(0, 3).transmit(500_000);
  assert.deepEqual(requestBlocks(2_000, congest), { outcome: 'DEADLINE_EXCEEDED', afterMs: 2_000 });
});

test('a sync response is lost if its server crashes or its link is cut on the way', () => {
  const crash = (world: World) => world.after(700, () => world.nodes[0]!.crash());
  const cut = (world: World) => world.after(100, () => world.isolate(world.nodes[0]!));
  for (const fault of [crash, cut]) assert.equal(requestBlocks(4_000, fault).outcome, 'PEER_UNREACHABLE');
});

test('a validator that starts late catches up over distant links, and votes', () => {
  const world = distantNetwork();
  const late = world.nodes[3]!;
  for (const node of world.nodes.slice(0, 3)) node.start();
  assert.ok(world.run(120_000, () => world.checker.height >= 20));
  late.start();
  assert.ok(world.run(60_000, () => world.checker.takesPart(late, 20)));
});

test('distance and block size both lengthen the block interval', () => {
  const intervalMs = (scenario: Partial<Scenario>): number => {
    const { elapsedMs, height } = simulate({ seed: 1, nodes: 4, faults: [], faultsMs: 10_000, ...scenario });
    return elapsedMs / height;
  };
  const distantMs = intervalMs({ wideArea: DISTANT });
  assert.ok(distantMs > intervalMs({}));
  assert.ok(intervalMs({ wideArea: DISTANT, blockKb: 20 }) > distantMs);
});
