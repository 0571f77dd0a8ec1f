import assert from 'node:assert/strict';
import { once } from 'node:events';
import { after, before, type TestContext, test } from 'node:test';
import { WebSocket } from 'ws';
import { until } from '#test/support/command.ts';
import { RelayWorld, type TestServicer } from '#test/support/relays/relay-world.ts';
import { EthereumBackend, headerAt, logsAt } from '../testing/ethereum-backend.ts';

const API_KEY = 'a-key-of-sixteen-characters';

let world: RelayWorld;
let url: string;
const backends: EthereumBackend[] = [];
const servicers: TestServicer[] = [];

before(async () => {
  world = await RelayWorld.start();
  for (const number of [1, 2]) {
    const backend = await new EthereumBackend().start(world);
    backends.push(backend);
    servicers.push(await world.servicer(number, backend.url));
  }
  const address = world.application;
  const applications = [{ address }, { address, api_keys: [API_KEY], denied_methods: ['eth_subscribe'] }];
  url = `${await world.gateway({ applications, max_subscriptions: 2 })}/v1/0021`;
});
after(() => world.stop());

async function connect(t: TestContext, target = url, protocols: string[] = []) {
  const socket = new WebSocket(target, protocols);
  const texts: string[] = [];
  socket.on('message', (data) => texts.push(String(data)));
  const closed = new Promise<number>((resolve) => socket.on('close', resolve));
  await once(socket, 'open');
  t.after(async () => {
    socket.terminate();
    await until('the backends to be released', () => backends.every((one) => one.subscriptions.size === 0));
  });
  const messages = () => texts.map((text) => JSON.parse(text));
  let lastId = 0;
  const call = (method: string, ...params: unknown[]) => {
    const id = ++lastId;
    socket.send(JSON.stringify({ jsonrpc: '2.0', id, method, params }));
    return until(`the answer to ${method}`, () => messages().find((one) => one.id === id));
  };
  const events = (id: string) =>
    messages().flatMap(({ params }) => (params?.subscription === id ? [params.result] : []));
  return { socket, texts, closed, call, events };
}

/** Returns the backend that has the subscriptions, and the other one. */
async function findActive(count: number): Promise<[EthereumBackend, EthereumBackend]> {
  const counts = () => backends.map(({ subscriptions }) => subscriptions.size);
  await until('one backend to have the subscriptions', () => counts().includes(count) && counts().includes(0));
  return (counts()[0] === count ? backends : backends.toReversed()) as [EthereumBackend, EthereumBackend];
}

test('subscriptions miss and repeat nothing when their socket breaks or their servicer loses its seat', async (t) => {
  const client = await connect(t);
  const { result: heads } = await client.call('eth_subscribe', 'newHeads');
  const { result: logs } = await client.call('eth_subscribe', 'logs', {});
  const [first, second] = await findActive(2);
  const start = first.head;
  const received = (blocks: number) =>
    until(`${blocks} blocks`, () => client.events(logs).length >= 2 * blocks && client.events(heads).length >= blocks);
  first.advanceTo(start + 2);
  await received(2);

  // The second backend is ahead, by more blocks than it serves in one eth_getLogs.
  second.advanceTo(start + 20);
  first.refusesSubscriptions = true;
  first.dropSockets();
  await received(20);
  first.refusesSubscriptions = false;
  second.advanceTo(start + 22);
  await received(22);

  // The first backend is behind, and reports blocks that the client has.
  const unseated = servicers[backends.indexOf(second)]!;
  world.node.unstakeServicer(unseated.key);
  world.node.height += 10;
  await until('the move', () => first.subscriptions.size === 2 && second.subscriptions.size === 0);
  first.advanceTo(start + 25);
  await received(25);
  second.advanceTo(start + 25);
  world.node.stakeServicer(unseated.key, unseated.url);
  world.node.height += 10;

  const numbers = Array.from({ length: 25 }, (_, i) => start + 1 + i);
  assert.deepEqual(client.events(heads), numbers.map(headerAt));
  assert.deepEqual(client.events(logs), numbers.flatMap(logsAt));
});

test('calls are answered with their ids, and errors leave the connection open', async (t) => {
  const client = await connect(t);
  assert.equal((await client.call('eth_chainId')).result, '0x1');
  assert.match((await client.call('eth_sendPrivateTransaction')).error.message, /status 413/);
  assert.equal((await client.call('eth_subscribe', 'unknown')).error.message, 'refused');
  assert.equal((await client.call('eth_subscribe')).error.code, -32_602);
  assert.equal((await client.call('eth_unsubscribe', '0x1')).result, false);
  client.socket.send(
    '[{"id":12345678901234567890,"method":"eth_subscribe","params":["newHeads"]},{"id":"b","method":"eth_chainId"}]',
  );
  const batch = await until('the batch', () => client.texts.find((text) => text.startsWith('[')));
  assert.match(batch, /"id":12345678901234567890,"result":"0x[0-9a-f]{32}".*"id":"b","result":"0x1"/);
  const { result: id } = await client.call('eth_subscribe', 'newPendingTransactions');
  assert.equal((await client.call('eth_subscribe', 'newHeads')).code, 'GATEWAY_TOO_MANY_SUBSCRIPTIONS');

  const [backend] = await findActive(2);
  for (const json of ['{', `${'['.repeat(20_000)}${']'.repeat(20_000)}`, '"0xaa"', '"0xaa"', '"0xbb"']) {
    backend.emit('newPendingTransactions', json);
  }
  await until('the events', () => client.events(id).length === 3);
  assert.deepEqual(client.events(id), ['0xaa', '0xaa', '0xbb']);
  assert.equal((await client.call('eth_unsubscribe', id)).result, true);
  await findActive(1);
});

test('API keys and method lists apply to WebSockets', async (t) => {
  const [error] = await once(new WebSocket(`${url}?api_key=wrong`), 'error');
  assert.match(error.message, /401/);
  const client = await connect(t, `${url}?api_key=${API_KEY}`);
  assert.equal((await client.call('eth_subscribe', 'newHeads')).code, 'GATEWAY_METHOD_DENIED');
  assert.equal((await client.call('eth_chainId')).result, '0x1');
});

test('other protocols pass through unchanged, with their subprotocol and close code', async (t) => {
  const greeted = await connect(t, `${url}/greet`, ['first', 'second']);
  assert.equal(greeted.socket.protocol, 'second');
  await until('the greeting', () => greeted.texts[0] === 'hello');

  const client = await connect(t);
  client.socket.send(Buffer.from([0xff, 0]));
  assert.deepEqual(await once(client.socket, 'message'), [Buffer.from([0xff, 0]), true]);
  const sent = Array.from({ length: 300 }, (_, i) => `message ${i}`);
  for (const text of sent) client.socket.send(text);
  await until('the echoes', () => client.texts.length > sent.length);
  assert.deepEqual(client.texts.slice(1), sent);
  client.socket.send('close');
  assert.equal(await client.closed, 4321);
});

test('subscriptions leave a backend that the sync check finds behind', async (t) => {
  const address = `${await world.gateway({ services: { '0021': { sync_check: true, check_interval_ms: 100 } } })}/v1/0021`;
  const client = await connect(t, address);
  const { result: id } = await client.call('eth_subscribe', 'newHeads');
  const [stuck, other] = await findActive(1);
  t.after(() => stuck.advanceTo(other.head));
  other.advanceTo(stuck.head + 10);
  // Only traffic triggers the check.
  await until('an event', async () => {
    await (await fetch(address, { method: 'POST', body: '{"id":1,"method":"eth_chainId"}' })).text();
    return client.events(id).length > 0;
  });
  assert.deepEqual(client.events(id)[0], headerAt(stuck.head + 1));
});

test('a client is disconnected if its subscriptions cannot be continued', async (t) => {
  const { socket, call } = await connect(t, `${await world.gateway({ timeout_ms: 2_000 })}/v1/0021`);
  await call('eth_subscribe', 'newHeads');
  await findActive(1);
  t.after(() => backends.map((one) => Object.assign(one, { refusesSubscriptions: false })));
  for (const backend of backends) {
    backend.refusesSubscriptions = true;
    backend.dropSockets();
  }
  const [code, reason] = await once(socket, 'close');
  assert.deepEqual([code, String(reason).split(':')[0]], [1013, 'GATEWAY_EVENTS_LOST']);
});
