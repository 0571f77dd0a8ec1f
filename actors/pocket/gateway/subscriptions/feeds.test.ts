import assert from 'node:assert/strict';
import { after, afterEach, before, test } from 'node:test';
import { until } from '#test/support/command.ts';
import type { ChainNode } from '../testing/chain-node.ts';
import { subscribe, ThreeNodes } from '../testing/three-nodes.ts';

let three: ThreeNodes;
before(async () => {
  three = await ThreeNodes.start();
});
afterEach(() => {
  for (const node of three.nodes) node.dropSockets();
  three.reset();
});
after(() => three.world.stop());

const countUpstream = (): number => three.nodes.reduce((sum, { subscriptions }) => sum + subscriptions.size, 0);
const findActive = (): ChainNode => three.nodes.find(({ subscriptions }) => subscriptions.size > 0)!;
const headersAfter = (height: number) =>
  three.chain
    .blocks()
    .slice(height + 1)
    .map(({ header }) => header);

function mine(replaced = 0): void {
  three.chain.mine(replaced);
  three.follow();
}

test('equal subscriptions share one upstream, which ends with its last client', async (t) => {
  const { url } = await three.gateway();
  const { height } = three.chain;
  const first = await subscribe(t, url, 'newHeads');
  const others = await Promise.all([1, 2].map(() => subscribe(t, url, 'newHeads')));
  assert.equal(countUpstream(), 1);
  first.socket.terminate();
  // The backend skips a header.
  findActive().isMute = true;
  mine();
  three.reset();
  mine();
  await until('the headers', () => others.every(({ texts }) => texts.length === 2));
  for (const { events } of others) assert.deepEqual(events(), headersAfter(height));
  for (const { socket } of others) socket.terminate();
  await until('the upstream to end', () => countUpstream() === 0);
});

test('a silent subscription is moved without any other traffic, and misses nothing', async (t) => {
  const { url } = await three.gateway({ subscription_check_ms: 100 });
  const { height } = three.chain;
  const { events, socket } = await subscribe(t, url, 'logs', {});
  const silent = findActive();
  silent.isMute = true;
  while (three.chain.logs(height + 1).length === 0) mine();
  await until('the move', () => silent.subscriptions.size === 0 && countUpstream() === 1);
  assert.deepEqual(events(), three.chain.logs(height + 1));
  socket.terminate();
});

test('a reorganization that replaces the first block, during a gap, reaches a subscription and a filter', async (t) => {
  const { url, call } = await three.gateway();
  const { chain } = three;
  const { height } = chain;
  const { result: id } = (await call('eth_newFilter', {})).json;
  const { events, socket } = await subscribe(t, url, 'logs', {});
  while (chain.logs(height + 1).length === 0) mine();
  const replaced = chain.logs(height + 1);
  assert.deepEqual((await call('eth_getFilterChanges', id)).json.result, replaced);
  await until('the logs', () => events().length === replaced.length);
  const withdrawn = chain.logs(height - 1).map((log) => ({ ...log, removed: true }));
  findActive().dropSockets();
  mine(chain.height - height + 2);
  const changes = [...withdrawn, ...chain.logs(height - 1)];
  assert.deepEqual((await call('eth_getFilterChanges', id)).json.result, changes);
  await until('the changes', () => events().length >= replaced.length + changes.length);
  assert.deepEqual(events(), [...replaced, ...changes]);
  socket.terminate();
});

test('events of an unknown kind pass unchanged', async (t) => {
  const { texts, socket } = await subscribe(t, (await three.gateway()).url, 'otherHeads');
  const event = `{"hash":"0xaa","amount":12345678901234567890123,"calls":${'['.repeat(1_000)}${']'.repeat(1_000)}}`;
  for (let i = 0; i < 2; i++) findActive().emit('otherHeads', event);
  await until('the events', () => texts.length === 2);
  assert.ok(texts.every((text) => text.includes(event)));
  socket.terminate();
});

test("a backend's refusal to subscribe reaches the client only if every backend refuses", async (t) => {
  const { url } = await three.gateway({ preferred_servicers: three.addresses });
  for (const node of three.nodes) node.subscribeError = { code: -32_005, message: 'quota exceeded' };
  await assert.rejects(subscribe(t, url, 'newHeads'), /quota exceeded/);
  three.nodes[2]!.reset();
  await subscribe(t, url, 'newHeads');
  assert.equal(findActive(), three.nodes[2]);
});
