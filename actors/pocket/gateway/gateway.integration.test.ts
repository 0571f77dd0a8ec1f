import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type TestContext, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { WebSocket } from 'ws';
import { until } from '#test/support/command.ts';
import { startSocketServer } from '#test/support/relays/relay-transport.ts';
import { RelayWorld } from '#test/support/relays/relay-world.ts';
import { callOf, post, type RpcReply, readReadiness, ThreeServicers } from './testing/three-servicers.ts';

const API_KEY = 'a-key-of-sixteen-characters';

async function start(t: TestContext) {
  const three = await ThreeServicers.start(t);
  const address = three.world.application;
  const root = await three.world.gateway({
    max_body_bytes: 10_000,
    applications: [{ address }, { address, api_keys: [API_KEY], requests_per_s: 0.001 }],
  });
  const rpc = (body: unknown, query = '') => post(`${root}/v1/0021${query}`, body);
  return { three, root, rpc };
}

const chainIdCall = (id: number) => callOf('eth_chainId', [], id);

test('a client gets the same response as if it called the service directly', async (t) => {
  const { three, root, rpc } = await start(t);
  const { status, json } = await rpc(chainIdCall(5));
  assert.deepEqual([status, json.id, json.result], [200, 5, three.received[0]!.backend]);
  const batch = await rpc([3, 1, 1].map(chainIdCall));
  const ids = batch.json.map(({ id }: { id: number }) => id);
  assert.deepEqual(ids, [3, 1, 1], 'order and repeated ids stay');
  three.reset(({ request, response }) => response.end(`${request.method} ${request.url}`));
  const plain = await fetch(`${root}/v1/0021/some/path?a=b&api_key=${API_KEY}&c=d`, { method: 'POST' });
  assert.equal(await plain.text(), 'POST /some/path?a=b&c=d');
  const refused = await fetch(`${root}/v1/0021/some/path`, { method: 'DELETE' });
  assert.match((await refused.json()).message, /"DELETE".*allowed_methods/);
  assert.equal(three.received.length, 1);
});

test('concurrent requests are batched, and each gets its own response', async (t) => {
  const { rpc } = await start(t);
  const ids = Array.from({ length: 40 }, (_, id) => id);
  assert.deepEqual(await Promise.all(ids.map(async (id) => (await rpc(chainIdCall(id))).json.id)), ids);
});

test('an invalid request gets a coded error', async (t) => {
  const { root, rpc } = await start(t);
  const codeOf = ({ status, json }: RpcReply) => [status, json.code];
  assert.deepEqual(codeOf(await post(`${root}/v1/`, {})), [404, 'GATEWAY_ROUTE_UNKNOWN']);
  assert.deepEqual(codeOf(await rpc({}, '?api_key=unknown')), [401, 'GATEWAY_KEY_UNKNOWN']);
  assert.deepEqual(codeOf(await rpc('x'.repeat(20_000))), [413, 'GATEWAY_BODY_TOO_LARGE']);
  await rpc(chainIdCall(1), `?api_key=${API_KEY}`);
  assert.deepEqual(codeOf(await rpc(chainIdCall(2), `?api_key=${API_KEY}`)), [429, 'GATEWAY_RATE_EXCEEDED']);
});

test('an invalid response is retried on the other servicers, but a write call is sent only once', async (t) => {
  const { three, rpc } = await start(t);
  three.reset(({ response }) => response.end('{"jsonrpc":"2.0","id":"another","result":1}'));
  assert.equal((await rpc(callOf('eth_getCode'))).status, 200, 'the poor answer is forwarded in the end');
  assert.deepEqual(three.received.map(({ backend }) => backend).sort(), [0, 1, 2]);
  three.reset(({ response }) => response.destroy());
  assert.deepEqual([(await rpc(callOf('eth_sendRawTransaction'))).status, three.received.length], [502, 1]);
});

test('no request fails when the session changes or a servicer stops', async (t) => {
  const { three, rpc } = await start(t);
  const expectAnswers = async (): Promise<void> => {
    for (let id = 0; id < 5; id++) {
      const { status, json } = await rpc(chainIdCall(id));
      assert.equal(status, 200, json.message);
    }
  };
  await expectAnswers();
  for (const height of [29, 30, 39, 40]) {
    three.world.node.height = height;
    await expectAnswers();
    // By then the servicers have usually seen the block too.
    await sleep(300);
    await expectAnswers();
  }
  for (const servicer of three.servicers.slice(1)) await servicer.stop();
  await expectAnswers();
});

test("an application that has spent a servicer's allowance uses the others, and the servicer keeps its score", async (t) => {
  const { world, addresses } = await ThreeServicers.start(t);
  // A quarter of it pays each servicer for one unit of 42 uPOKT.
  world.node.stake = String(4 * 3 * 42);
  const root = await world.gateway({ services: { '0021': { preferred_servicers: addresses } } });
  const call = async () => (await post(`${root}/v1/0021`, chainIdCall(1))).json;
  for (const backend of [0, 1, 2]) assert.equal((await call()).result, backend);
  assert.match((await call()).message, /RELAY_ALLOWANCE_SPENT/);
  const report = await until('the report', async () => {
    const { services } = await readReadiness(root);
    return services['0021'].cause === 'NO_USABLE_SERVICER' && services['0021'];
  });
  assert.doesNotMatch(JSON.stringify(report), /failing/);
});

test('the users behind a proxy get a backend each, for their tunnels and their requests', async (t) => {
  const world = await RelayWorld.start(t);
  for (const name of ['1', '2', '3']) {
    const backend = await startSocketServer(
      world,
      (socket) => socket.send(name),
      (_request, response) => response.end(name),
    );
    await world.servicer(Number(name), backend);
  }
  const url = `${await world.gateway()}/v1/0021/status`;
  const backends: string[] = [];
  for (const host of [1, 2, 3]) {
    const headers = { 'x-forwarded-for': `127.0.0.${host}` };
    const socket = new WebSocket(url, { headers });
    backends.push(String((await once(socket, 'message'))[0]));
    socket.terminate();
    assert.equal(await (await fetch(url, { headers })).text(), backends.at(-1));
  }
  assert.deepEqual(backends.sort(), ['1', '2', '3']);
});
