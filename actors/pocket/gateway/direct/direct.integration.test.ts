import assert from 'node:assert/strict';
import { EventEmitter, once } from 'node:events';
import type { ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { type TestContext, test } from 'node:test';
import { WebSocket } from 'ws';
import { INTERVAL_BYTES } from '#actors/pocket/relay/wire/stream-intervals.ts';
import { LIMIT_MS, until } from '#test/support/command.ts';
import { startHttp2Backend } from '#test/support/http2.ts';
import { startSocketServer } from '#test/support/relays/relay-transport.ts';
import { type GatewayInput, RelayWorld, type TestGateway } from '#test/support/relays/relay-world.ts';
import { dayOf, sumUsage } from '../accounts/core/usage.ts';
import { UsageFiles } from '../accounts/io/usage-files.ts';

const UNTRACKED = { timeout_ms: LIMIT_MS, try_timeout_ms: LIMIT_MS, services: { '0021': { track_chain: false } } };
const callOf = (method: string, id = 1) => ({ jsonrpc: '2.0', id, method, params: [] });
const HELD_CALL = { ...callOf('eth_sendBundle'), params: ['test_'] };
const post = ({ url }: TestGateway, body: unknown, path = '') =>
  fetch(`${url}/v1/0021${path}`, { method: 'POST', body: JSON.stringify(body) });

/** An Ethereum node whose WebSocket echoes. The test answers the bodies with a string that begins with `test_`. */
async function startNode(world: RelayWorld, arrivals: EventEmitter, result = '0x1'): Promise<string> {
  const answer = ({ id, method }: { id: number; method: string }) => ({
    jsonrpc: '2.0',
    id,
    result: { eth_chainId: '0x1', eth_blockNumber: '0x1', eth_syncing: false }[method] ?? result,
  });
  return startSocketServer(
    world,
    (socket) => socket.on('message', (data) => socket.send(data)),
    async (request, response) => {
      const body = await text(request);
      if (body.includes('"test_')) return void arrivals.emit('response', response, body);
      const json = JSON.parse(body);
      response.end(JSON.stringify(Array.isArray(json) ? json.map(answer) : answer(json)));
    },
  );
}

async function start(t: TestContext, config: GatewayInput = {}) {
  const [world, arrivals] = [await RelayWorld.start(t), new EventEmitter()];
  const url = await startNode(world, arrivals);
  const applications = config.applications?.map((one) => ({ ...one, address: world.application }));
  const gateway = await world.localGateway([{ url }], {
    ...UNTRACKED,
    ...config,
    ...(applications && { applications }),
  });
  const nextResponse = async (): Promise<ServerResponse> => (await once(arrivals, 'response'))[0];
  return { world, arrivals, url, gateway, nextResponse };
}

async function readGauge({ metrics }: TestGateway, name: string): Promise<number> {
  return Number(new RegExp(`^potoroo_gateway_${name} (.*)`, 'm').exec(await metrics.metrics())![1]);
}

test('usage counts what a paid gateway pays for the same calls, batches and messages', async (t) => {
  const { world, url, gateway: local } = await start(t);
  await world.servicer(1, url);
  const usages = [];
  for (const gateway of [local, await world.startGateway(UNTRACKED)]) {
    for (const body of [callOf('eth_gasPrice'), [1, 2, 3].map((id) => callOf('eth_gasPrice', id))])
      assert.equal((await post(gateway, body)).status, 200);
    const socket = new WebSocket(`${gateway.url}/v1/0021`);
    await once(socket, 'open');
    for (const body of [callOf('eth_gasPrice'), [callOf('eth_gasPrice'), callOf('eth_gasPrice', 2)]]) {
      socket.send(JSON.stringify(body));
      await once(socket, 'message');
    }
    socket.close();
    await gateway.stop();
    const days = new UsageFiles(join(gateway.home, 'usage')).read('2020-01-01', dayOf(Date.now()), assert.fail);
    usages.push(sumUsage(days).find(({ account }) => account === 'anonymous')!);
  }
  assert.deepEqual(usages[0], usages[1]);
  assert.equal(usages[0]!.compute_units, 8);
});

test('an HTTPS backend that offers HTTP/2 serves calls and WebSockets, directly and through a servicer', async (t) => {
  const world = await RelayWorld.start(t);
  const { url, certFile } = await startHttp2Backend(t);
  const backend = { url, ca_file: certFile };
  await world.servicer(1, url, { services: { '0021': backend } });
  for (const gateway of [await world.localGateway([backend], UNTRACKED), await world.startGateway(UNTRACKED)]) {
    const response = await post(gateway, callOf('eth_gasPrice'));
    assert.deepEqual(await response.json(), { jsonrpc: '2.0', id: 1, result: '1.1' });
    const socket = new WebSocket(`${gateway.url}/v1/0021/echo`);
    await once(socket, 'open');
    socket.send('hello');
    assert.equal(String((await once(socket, 'message'))[0]), 'hello');
    socket.close();
  }
});

test('a stream ends with the last interval that its budget pays for', async (t) => {
  const { gateway, nextResponse } = await start(t, { applications: [{ address: '', budget_units: 3 }] });
  const fetching = post(gateway, { prompt: 'test_' }, '/events');
  const response = (await nextResponse()).writeHead(200, { 'content-type': 'text/event-stream' });
  response.write('x'.repeat(10 * INTERVAL_BYTES));
  let bytes = 0;
  const read = async (): Promise<void> => {
    for await (const chunk of (await fetching).body!) bytes += chunk.length;
  };
  await Promise.all([assert.rejects(read()), once(response, 'close')]);
  assert.ok(bytes <= 3 * INTERVAL_BYTES, String(bytes));
  assert.match(await (await post(gateway, callOf('eth_gasPrice'))).text(), /GATEWAY_BUDGET_SPENT/);
});

test('answers without room are refused as GATEWAY_FULL, which frees their memory and blames no URL', async (t) => {
  const { gateway, nextResponse } = await start(t, { max_buffered_bytes: 1_000_000 });
  const answer = JSON.stringify({ jsonrpc: '2.0', id: 1, result: '0'.repeat(500_000) });
  const begin = async () => {
    const fetching = post(gateway, HELD_CALL);
    const response = (await nextResponse()).writeHead(200, { 'content-length': answer.length });
    response.write(answer.slice(0, 10));
    return { fetching, response };
  };
  const first = await begin();
  await until('the first bytes', async () => (await readGauge(gateway, 'buffered_bytes')) >= answer.length);
  assert.match(await (await (await begin()).fetching).text(), /GATEWAY_FULL/);
  assert.equal((await post(gateway, callOf('eth_gasPrice'))).status, 200);
  first.response.end(answer.slice(10));
  assert.equal(await (await first.fetching).text(), answer);
  assert.equal(await readGauge(gateway, 'buffered_bytes'), 0);
  assert.match(await (await fetch(`${gateway.url}/v1/ready`)).text(), /"score":100,"last_failure":""/);
});

test('a write that its URL never answers times out, and goes to no other URL', async (t) => {
  const [world, arrivals] = [await RelayWorld.start(t), new EventEmitter()];
  const urls = [{ url: await startNode(world, arrivals) }, { url: await startNode(world, arrivals) }];
  const gateway = await world.localGateway(urls, { ...UNTRACKED, timeout_ms: 1_000 });
  const closes: Promise<unknown>[] = [];
  const bodies = new Set<string>();
  let writes = 0;
  arrivals.on('response', (response: ServerResponse, body: string) => {
    bodies.add(body);
    closes.push(response.closed ? Promise.resolve() : once(response, 'close'));
  });
  await until('a write at a URL', async () => {
    const { status } = await post(gateway, { ...callOf('eth_sendRawTransaction'), params: [`test_${writes++}`] });
    assert.ok(status >= 500);
    return closes.length > 0;
  });
  await Promise.all(closes);
  assert.equal(closes.length, bodies.size);
});

test('a reload moves calls to the new URL, lets the old one finish, and changes nothing if it fails', async (t) => {
  const { world, arrivals, gateway, nextResponse } = await start(t);
  const url = await startNode(world, arrivals, '0x2');
  const read = async () => (await (await post(gateway, callOf('eth_gasPrice'))).json()).result;
  const fetching = post(gateway, HELD_CALL);
  const response = await nextResponse();
  const withKey = { ...UNTRACKED, applications: [{ address: world.application, api_keys: [] }] };
  await assert.rejects(gateway.reload(withKey, [{ url, ca_file: join(gateway.home, 'missing') }]), {
    code: 'BACKEND_CA_UNREADABLE',
  });
  assert.equal(await read(), '0x1');
  await gateway.reload(UNTRACKED, [{ url }]);
  assert.equal(await read(), '0x2');
  response.end('{"jsonrpc":"2.0","id":1,"result":"late"}');
  assert.equal((await (await fetching).json()).result, 'late');
});

test('a URL that restarts on another chain, or asks for a pause, gets no calls', async (t) => {
  const world = await RelayWorld.start(t);
  const startCounted = async () => {
    const node = { chainId: '0x1', isLimited: false, calls: 0, sockets: new Set<Socket>() };
    const url = await startSocketServer(
      world,
      (socket) => socket.close(),
      async (request, response) => {
        node.sockets.add(request.socket);
        const { id, method } = JSON.parse(await text(request));
        const isFromClient = method === 'eth_gasPrice';
        if (isFromClient) node.calls++;
        // The restart causes a check of every URL. If that were refused, the pause could begin before any client's call.
        if (isFromClient && node.isLimited) return void response.writeHead(429, { 'retry-after': '600' }).end();
        response.end(JSON.stringify({ jsonrpc: '2.0', id, result: method === 'eth_chainId' ? node.chainId : '0x1' }));
      },
    );
    return Object.assign(node, { url });
  };
  const [sound, restarted, limited] = [await startCounted(), await startCounted(), await startCounted()];
  const services = { '0021': { track_chain: false, check_interval_ms: 3_600_000 } };
  const urls = [sound, restarted, limited].map(({ url }) => ({ url }));
  const gateway = await world.localGateway(urls, { ...UNTRACKED, services });
  let clients = 0;
  const call = async (): Promise<void> => {
    const request = { method: 'POST', headers: { 'relay-client': String(clients++) } };
    const response = await fetch(`${gateway.url}/v1/0021`, {
      ...request,
      body: JSON.stringify(callOf('eth_gasPrice')),
    });
    assert.equal((await response.json()).result, '0x1');
  };
  await until('a call at each URL', () => call().then(() => restarted.calls > 0 && limited.calls > 0));
  Object.assign(restarted, { chainId: '0x5', calls: 0 });
  await Promise.all([...restarted.sockets].map((socket) => socket.closed || once(socket.end(), 'close')));
  Object.assign(limited, { isLimited: true, calls: 0 });
  await until('a refusal', () => call().then(() => limited.calls > 0));
  // Only a call that picks the restarted URL reveals its chain.
  await until('its state', () =>
    call().then(async () => /url_state\{.*wrong_chain/.test(await gateway.metrics.metrics())),
  );
  for (let i = 0; i < 30; i++) await call();
  assert.deepEqual([restarted.calls, limited.calls], [0, 1]);
});

test('a gateway whose only URL is syncing is not ready, and a failing health_check shows in the state', async (t) => {
  const world = await RelayWorld.start(t);
  let syncing: unknown = { currentBlock: '0x1', highestBlock: '0x1000' };
  const url = await world.backend(async (request, response) => {
    if (request.url === '/health') return void response.writeHead(503).end();
    const { id, method } = JSON.parse(await text(request));
    response.end(JSON.stringify({ jsonrpc: '2.0', id, result: method === 'eth_syncing' ? syncing : '0x1' }));
  });
  const gateway = await world.localGateway([{ url, health_check: { path: '/health' } }], UNTRACKED);
  const isReady = async () => (await fetch(`${gateway.url}/v1/ready?check`)).ok;
  assert.equal(await isReady(), false);
  assert.equal((await post(gateway, callOf('eth_gasPrice'))).status, 200);
  syncing = false;
  await until('the end of the sync', isReady);
  await until('its state', async () => /url_state\{.*"failing".* 1$/m.test(await gateway.metrics.metrics()));
});

test('the answer of a fallback URL needs room too', async (t) => {
  const { url, gateway, nextResponse } = await start(t, { max_buffered_bytes: 1_000_000 });
  await gateway.reload({ ...UNTRACKED, services: { '0022': { fallback_url: url, track_chain: false } } });
  const fetching = fetch(`${gateway.url}/v1/0022`, {
    method: 'POST',
    body: JSON.stringify(HELD_CALL),
  });
  (await nextResponse()).writeHead(200, { 'content-length': 2_000_000 }).write('{');
  assert.match(await (await fetching).text(), /max_buffered_bytes/);
});
