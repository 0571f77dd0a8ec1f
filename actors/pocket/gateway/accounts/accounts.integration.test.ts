import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import type { IncomingHttpHeaders, ServerResponse } from 'node:http';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { after, before, type TestContext, test } from 'node:test';
import { WebSocket } from 'ws';
import { INTERVAL_BYTES } from '#actors/pocket/relay/wire/stream-intervals.ts';
import { systemClock } from '#runtime/clock.ts';
import { NO_VALKEY, ValkeyServer } from '#runtime/io/valkey/testing/server.ts';
import { potoroo, until } from '#test/support/command.ts';
import { countLoggedRelays, startSocketServer } from '#test/support/relays/relay-transport.ts';
import { RelayWorld, type TestGateway, type TestServicer } from '#test/support/relays/relay-world.ts';
import { LogChain } from '../testing/log-chain.ts';
import { callOf, post } from '../testing/three-servicers.ts';
import type { UsageRow } from './core/usage.ts';

const [FIRST, SECOND] = ['the-first-key-0123456789', 'the-second-key-0123456789'];
const chain = new LogChain(100);

let world: RelayWorld;
let servicer: TestServicer;
let address: string;
let lastHeaders: IncomingHttpHeaders;
/** The backend's open responses to /events and /held. */
const open = new Set<ServerResponse>();

before(async () => {
  world = await RelayWorld.start();
  address = world.application;
  const backend = await startSocketServer(
    world,
    (socket) => socket.on('message', (data) => socket.send(String(data))),
    async (request, response) => {
      const body = await text(request);
      lastHeaders = request.headers;
      if (request.url === '/') {
        const call = JSON.parse(body);
        const fields = chain.answer(call, 0) ?? { result: 1 };
        return void response.end(JSON.stringify({ jsonrpc: '2.0', id: call.id, ...fields }));
      }
      open.add(response.on('close', () => open.delete(response)));
      if (request.url === '/events')
        response.writeHead(200, { 'content-type': 'text/event-stream' }).write('data: 1\n\n');
    },
  );
  servicer = await world.servicer(1, backend, {
    services: { '0021': { url: backend, backend_batch: 1, denied_methods: ['admin_*'] } },
  });
});
after(() => world.stop());

const idOf = (key: string): string => hash('sha256', key).slice(0, 16);

/** Starts a gateway whose two keys have these settings. */
async function start(t: TestContext, entry: object = {}, rest: object = {}, home?: string) {
  const gateway = await world.startGateway(
    { applications: [{ address, api_keys: [FIRST, SECOND], ...entry }], ...rest },
    home,
  );
  t.after(async () => {
    for (const response of open) response.end();
    await gateway.stop();
  });
  const url = `${gateway.url}/v1/0021`;
  const call = (key: string, method = 'eth_sendBundle', ...params: unknown[]) =>
    post(`${url}?api_key=${key}`, callOf(method, params));
  const get = (key: string, path: string, init?: RequestInit) => fetch(`${url}${path}?api_key=${key}`, init);
  const connect = async (key: string) => {
    const socket = new WebSocket(`${url}/echo?api_key=${key}`);
    t.after(() => socket.terminate());
    await once(socket, 'open');
    return socket;
  };
  return { gateway, url, call, get, connect };
}

/** Sums the series of a metric that have these labels. */
async function sum({ metrics }: TestGateway, name: string, labels: Record<string, string> = {}): Promise<number> {
  const { values } = await metrics.getSingleMetric(`potoroo_gateway_${name}`)!.get();
  const matching = values.filter((one) =>
    Object.entries(labels).every(([label, value]) => one.labels[label] === value),
  );
  return matching.reduce((total, { value }) => total + value, 0);
}

test('the accounts add up to what the servicer has recorded, and `gateway usage` shows them', async (t) => {
  const services = { '0021': { sync_check: true, check_interval_ms: 3_600_000 } };
  const { gateway, call, get, connect } = await start(t, { name: 'Café 東京' }, { services });
  const recordedBefore = countLoggedRelays(servicer.logs);
  const { json: filter } = await call(FIRST, 'eth_newBlockFilter');
  await call(FIRST, 'eth_getFilterChanges', filter.result);
  assert.equal((await call(FIRST, 'admin_peers')).status, 403, 'the servicer refuses it, so it is free');
  const socket = await connect(SECOND);
  socket.send('{}');
  await once(socket, 'message');
  const events = await get(SECOND, '/events');
  [...open][0]!.end('x'.repeat(2.5 * INTERVAL_BYTES));
  await events.arrayBuffer();
  // The socket, its message, the stream and two further intervals.
  await until(
    'the payments',
    async () => (await sum(gateway, 'account_relays_total', { account: idOf(SECOND) })) === 5,
  );
  await until('the probe', async () => (await sum(gateway, 'account_relays_total', { account: 'gateway' })) > 0);
  await gateway.stop();
  const recorded = countLoggedRelays(servicer.logs) - recordedBefore;
  assert.equal(await sum(gateway, 'account_compute_units_total'), recorded);
  assert.equal(await sum(gateway, 'compute_units_total'), recorded);

  writeFileSync(join(gateway.home, 'config.json'), '{}');
  const usage = (...flags: string[]) =>
    potoroo('gateway', 'usage', '--home', gateway.home, '--from', '2020-01-01', ...flags);
  const [json, table, invalid] = await Promise.all([usage('--json'), usage(), usage('--to', '2026-02-30')]);
  const rows: UsageRow[] = JSON.parse(json.stdout).accounts;
  assert.deepEqual(
    rows.find(({ account }) => account === idOf(SECOND)),
    {
      account: idOf(SECOND),
      name: 'Café 東京',
      application: address,
      calls: 3,
      rejected: 0,
      relays: 5,
      compute_units: 5,
      unconfirmed_units: 0,
    },
  );
  assert.match(table.stdout, new RegExp(`${idOf(FIRST)} +Café 東京[^]*: ${recorded} compute units`));
  assert.match(invalid.stderr, /Use a date such as/);
  assert.ok(!(json.stdout + (await gateway.metrics.metrics())).includes('-key-'));
});

test('a budget holds against concurrent calls, a reload and a restart, and only for its own key', async (t) => {
  const { gateway, call, connect } = await start(t, { budget_units: 5 });
  const socket = await connect(FIRST);
  const closed = once(socket, 'close');
  const replies = await Promise.all(Array.from({ length: 20 }, (_, i) => call(FIRST, 'eth_sendBundle', i)));
  assert.equal(replies.filter(({ status }) => status === 200).length, 4);
  assert.equal(replies.filter(({ json }) => json.code === 'GATEWAY_BUDGET_SPENT').length, 16);
  assert.match(String(await closed), /^1008,GATEWAY_BUDGET_SPENT/);
  assert.equal((await call(SECOND)).status, 200);
  await gateway.reload({ applications: [] });
  await gateway.reload({ applications: [{ address, api_keys: [FIRST], budget_units: 5 }] });
  assert.equal((await call(FIRST)).status, 402);
  await gateway.stop();
  const again = await start(t, { budget_units: 6 }, {}, gateway.home);
  assert.deepEqual([(await again.call(FIRST)).status, (await again.call(FIRST)).status], [200, 402]);
});

test("yesterday's spending counts if the budget_period is a month, and not if it is a day", async (t) => {
  let day = '2026-01-30';
  t.mock.method(systemClock, 'now', () => Date.parse(day));
  const monthly = { budget_units: 1, budget_period: 'month' };
  const yesterday = await start(t, monthly);
  assert.equal((await yesterday.call(FIRST)).status, 200);
  await yesterday.gateway.stop();
  day = '2026-01-31';
  const { gateway, call } = await start(t, monthly, {}, yesterday.gateway.home);
  assert.match((await call(FIRST)).json.message, /1 for each month/);
  await gateway.reload({ applications: [{ address, api_keys: [FIRST], budget_units: 1, budget_period: 'day' }] });
  assert.equal((await call(FIRST)).status, 200);
  assert.match((await call(FIRST)).json.message, /1 for each day/);
});

test('a stream ends with its budget, and a client that disconnects still spends it', async (t) => {
  const { gateway, get } = await start(t, { budget_units: 2 });
  const events = await get(FIRST, '/events');
  [...open][0]!.write('x'.repeat(5 * INTERVAL_BYTES));
  await assert.rejects(events.arrayBuffer());
  await until('the backend to be released', () => open.size === 0);
  await until('the payment', async () => (await sum(gateway, 'account_budget_left')) === 0);
  assert.equal(await sum(gateway, 'account_compute_units_total'), 2);

  const controller = new AbortController();
  const held = get(SECOND, '/held', { signal: controller.signal });
  await until('the request', () => open.size === 1);
  controller.abort();
  await assert.rejects(held);
  await until('the charge', async () => (await sum(gateway, 'account_unconfirmed_units_total')) === 1);
  assert.equal(await sum(gateway, 'account_budget_left', { account: idOf(SECOND) }), 1);
});

test('gateways on one Valkey spend from one budget', { skip: NO_VALKEY }, async (t) => {
  const server = await ValkeyServer.start();
  t.after(() => server.stop());
  const startOne = () => start(t, { budget_units: 3, denied_methods: ['test_free'] }, { valkey_url: server.url });
  const [one, other] = [await startOne(), await startOne()];
  for (const { call } of [one, one, other]) assert.equal((await call(FIRST)).status, 200);
  // Only the totals of keys that are in use are exchanged.
  await until('the exchange', async () => (await other.call(FIRST, 'test_free')).status === 402);
  assert.doesNotMatch(String(await server.command('keys', '*')), /-key-/);
});

test('a key at its limits takes nothing from another, and gets back what it releases', async (t) => {
  const { gateway, call, get, connect } = await start(t, { max_sockets: 1, max_streams: 1, max_in_flight: 1 });
  const [socket, events] = [await connect(FIRST), await get(FIRST, '/events')];
  await assert.rejects(connect(FIRST), /429/);
  assert.match(await (await get(FIRST, '/events')).text(), /GATEWAY_KEY_LIMIT_REACHED.*max_streams is 1/);
  await until('the refused stream to end', () => open.size === 1);
  const held = get(FIRST, '/held');
  await until('the request', () => open.size === 2);
  assert.match((await call(FIRST)).json.message, /max_in_flight is 1/);
  (await connect(SECOND)).close();
  assert.equal((await call(SECOND)).status, 200);
  assert.equal(await sum(gateway, 'account_rejected_total'), 3);
  socket.close();
  for (const response of open) response.end();
  await Promise.all([held, events.text()]);
  await until('the release', async () => (await sum(gateway, 'account_open')) === 0);
});

test('filters are limited for each key, and a full gateway takes one from the key that has the most', async (t) => {
  const { call } = await start(t, { max_filters: 3 }, { max_filters: 4 });
  const create = async (key: string, count: number) => {
    const ids: (string | undefined)[] = [];
    while (ids.length < count) ids.push((await call(key, 'eth_newBlockFilter')).json.result);
    return ids;
  };
  const exists = async (key: string, id: unknown) => 'result' in (await call(key, 'eth_getFilterChanges', id)).json;
  const [first, second] = [await create(FIRST, 4), await create(SECOND, 3)];
  assert.deepEqual([...first, ...second].map(Boolean), [true, true, true, false, true, true, false]);
  assert.deepEqual([await exists(FIRST, first[0]), await exists(FIRST, first[1])], [false, true]);
});

test("a filter survives a change to another of its application's keys", async (t) => {
  const { gateway, call } = await start(t);
  const { result: id } = (await call(FIRST, 'eth_newBlockFilter')).json;
  assert.deepEqual((await call(SECOND, 'eth_getFilterChanges', id)).json.result, []);
  await gateway.reload({ applications: [{ address, api_keys: [SECOND] }] });
  assert.deepEqual((await call(SECOND, 'eth_getFilterChanges', id)).json.result, []);
  assert.equal(await sum(gateway, 'account_open', { resource: 'filters' }), 1);
});

test('revoking a key ends its calls, streams, sockets and filters, and no others', async (t) => {
  const { gateway, call, get, connect } = await start(t);
  const begin = async (key: string) => {
    await call(key, 'eth_newBlockFilter');
    return {
      socket: await connect(key),
      events: await get(key, '/events'),
      held: get(key, '/held', { method: 'POST' }),
    };
  };
  const [revoked, kept] = [await begin(FIRST), await begin(SECOND)];
  const closed = once(revoked.socket, 'close');
  await until('the requests', () => open.size === 4);
  await gateway.reload({ applications: [{ address, api_keys: [SECOND] }] });
  assert.match(String(await closed), /^1008,GATEWAY_KEY_UNKNOWN/);
  await assert.rejects(revoked.events.text());
  assert.equal((await revoked.held).status, 401);
  assert.equal(await sum(gateway, 'filters'), 1);
  await until('the backend to be released', () => open.size === 2);
  for (const response of open) response.end();
  assert.deepEqual([(await kept.held).status, await kept.events.text()], [200, 'data: 1\n\n']);
  assert.equal(kept.socket.readyState, WebSocket.OPEN);
  kept.socket.close();
});

test('a key can be a login, and a login that is no key is ignored', async (t) => {
  const { gateway, url } = await start(t);
  const basic = (login: string) => ({ headers: { authorization: `Basic ${btoa(login)}` } });
  const status = async (login: string, query = '') =>
    (await post(url + query, callOf('eth_sendBundle'), basic(login))).status;
  const logins = [status(`user:${FIRST}`), status(`:${FIRST}`), status('proxy:login', `?api_key=${FIRST}`)];
  assert.deepEqual(await Promise.all([...logins, status('user:wrong'), status('')]), [200, 200, 200, 401, 401]);
  assert.equal((await fetch(url)).headers.get('www-authenticate'), 'Bearer');
  const socket = new WebSocket(`${url.replace('//', `//user:${FIRST}@`)}/websocket`);
  await once(socket, 'open');
  socket.close();
  await gateway.reload({ applications: [{ address }] });
  assert.equal(await status('rpcuser:rpcpassword'), 200);
});

test("credentials never reach a servicer, and a service's list admits only its headers", async (t) => {
  const { gateway, url } = await start(t);
  const secrets = [
    'cf-access-client-secret',
    'CF_Access_Jwt_Assertion',
    'x-amzn-oidc-data',
    'x-auth-request-email',
    'x-goog-iap-jwt-assertion',
  ];
  const headers = {
    ...Object.fromEntries(secrets.map((name) => [name, 'hidden'])),
    'x-api-key': FIRST,
    'x-echo': `key=${FIRST}`,
    'content-type': 'application/json',
    'x-cosmos-block-height': '5',
    'x-algo-api-token': 'next',
    'x-auth-token': 'listed',
  };
  const received = async () => {
    assert.equal((await post(url, callOf('eth_sendBundle'), { headers })).status, 200);
    assert.doesNotMatch(JSON.stringify(lastHeaders), /hidden|-key-/);
    return ['content-type', 'x-cosmos-block-height', 'x-algo-api-token', 'x-auth-token'].map(
      (name) => lastHeaders[name],
    );
  };
  assert.deepEqual(await received(), ['application/json', '5', 'next', undefined]);
  const services = { '0021': { allowed_headers: ['x-cosmos-block-height', 'x-auth-token', 'x-api-key', 'x-echo'] } };
  await gateway.reload({ applications: [{ address, api_keys: [FIRST] }], services });
  assert.deepEqual(await received(), ['application/json', '5', undefined, 'listed']);
});
