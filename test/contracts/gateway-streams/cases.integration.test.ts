import assert from 'node:assert/strict';
import { EventEmitter, once } from 'node:events';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { text } from 'node:stream/consumers';
import { type TestContext, test } from 'node:test';
import { WebSocket, WebSocketServer } from 'ws';
import { LIMIT_MS, until } from '#test/support/command.ts';
import { countLoggedRelays, startSocketServer } from '#test/support/relays/relay-transport.ts';
import { type GatewayInput, RelayWorld } from '#test/support/relays/relay-world.ts';
import { ScriptedBackend } from './scripted-backend.ts';

/** What a comparison with a direct client cannot show: costs, limits, and sockets at the root. */

const MAX_ANSWER_BYTES = 500_000;
const TIMEOUTS = { timeout_ms: LIMIT_MS, try_timeout_ms: LIMIT_MS };
const callOf = (method: string, params: unknown[] = []): string =>
  JSON.stringify({ jsonrpc: '2.0', id: 1, method, params });

/** A gateway, a servicer, and a backend whose responses and WebSockets the test operates. */
async function start(t: TestContext, config: GatewayInput = {}) {
  const world = await RelayWorld.start(t);
  const arrivals = new EventEmitter();
  const backendUrl = await startSocketServer(
    world,
    (socket) => arrivals.emit('socket', socket),
    async (request, response) => arrivals.emit('response', response, await text(request)),
  );
  const services = { '0021': { url: backendUrl, timeout_ms: LIMIT_MS, max_answer_bytes: MAX_ANSWER_BYTES } };
  const servicer = await world.servicer(1, backendUrl, { services });
  const url = `${await world.gateway({ ...TIMEOUTS, ...config })}/v1/0021`;
  const post = async (body: string) => {
    const fetching = fetch(url, { method: 'POST', body });
    const response: ServerResponse = (await once(arrivals, 'response'))[0];
    return { fetching, response };
  };
  const connect = async (path = '') => {
    const client = new WebSocket(url + path);
    const backend = once(arrivals, 'socket').then(([socket]): WebSocket => socket);
    await once(client, 'open');
    return { client, backend };
  };
  return { url, arrivals, servicer, post, connect };
}

test('a JSON-RPC answer that pauses between chunks stays whole and costs one relay', async (t) => {
  const { post, servicer } = await start(t);
  const call = await post(callOf('getblocktemplate'));
  call.response.write('{"jsonrpc":"2.0",\n"id":1,\n"result":"');
  // This response begins later, and has two values. Once it is a stream, the first has been checked too.
  const feed = await post(callOf('message/stream'));
  feed.response.write('{"id":1,"result":1}\n{"id":1,"result":2}\n');
  await (await feed.fetching).body!.cancel();
  call.response.end(`${'0'.repeat(400_000)}"}`);
  const answer = await call.fetching;
  assert.ok(answer.headers.has('content-length'));
  assert.equal(JSON.parse(await answer.text()).result.length, 400_000);
  assert.equal(countLoggedRelays(servicer.logs), 2);
});

test('an open response that reaches the size limit becomes a stream, unless it answers a JSON-RPC call', async (t) => {
  const { post } = await start(t);
  const data = 'x'.repeat(MAX_ANSWER_BYTES + 1);
  const [plain, call] = [await post('{}'), await post(callOf('getblocktemplate'))];
  for (const { response } of [plain, call]) response.write(data);
  const stream = await plain.fetching;
  plain.response.end();
  assert.equal(await stream.text(), data);
  assert.match(await (await call.fetching).text(), /GATEWAY_ANSWER_TOO_LARGE/);
});

test('the head of a request that is never repeated may take longer than one try', async (t) => {
  const { url, post } = await start(t, { try_timeout_ms: 100 });
  const [write, receipt] = ['{"id":1,"method":"eth_sendRawTransactionSync"}', '{"id":1,"result":{}}'];
  for (const [body, answer] of [
    ['{"prompt":"hello"}', 'late'],
    [write, receipt],
    [`[${write}]`, `[${receipt}]`],
  ]) {
    const { fetching, response } = await post(body!);
    assert.equal((await fetch(`${url}/unanswered`)).status, 502);
    response.end(answer);
    assert.equal(await (await fetching).text(), answer);
  }
});

test('thousands of messages just before a close all arrive', async (t) => {
  const { client, backend } = await (await start(t)).connect('/tunnel');
  const received: string[] = [];
  const socket = (await backend).on('message', (data) => received.push(String(data)));
  const sent = Array.from({ length: 4_500 }, (_, i) => String(i));
  for (const message of sent) client.send(message);
  client.close(4_001);
  assert.equal((await once(socket, 'close'))[0], 4_001);
  assert.deepEqual(received, sent);
});

test('a transaction just before a close reaches a backend', async (t) => {
  const { arrivals, connect } = await start(t);
  const { client } = await connect();
  const bodies: string[] = [];
  arrivals.on('response', (response: ServerResponse, body: string) => {
    bodies.push(body);
    response.end('{"jsonrpc":"2.0","id":1,"result":"0x1"}');
  });
  client.send(callOf('eth_sendRawTransaction', ['0x01']));
  client.close();
  await until('the transaction', () => bodies.some((body) => body.includes('eth_sendRawTransaction')));
});

for (const method of ['rpc_modules', 'bor_getAuthor', 'bor_subscribe']) {
  const isLoss = method === 'bor_subscribe';
  test(`an Ethereum socket that began with ${method} ${isLoss ? 'ends with' : 'outlives'} its servicer`, async (t) => {
    const { arrivals, servicer, connect } = await start(t);
    const result = '{"jsonrpc":"2.0","id":1,"result":"0x1"}';
    arrivals.on('response', (response: ServerResponse) => response.end(result));
    arrivals.on('socket', (socket: WebSocket) => socket.on('message', () => socket.send(result)));
    const { client } = await connect();
    const closed = once(client, 'close').then(([code]) => code);
    const call = (body: string): Promise<unknown> => {
      client.send(body);
      return Promise.race([closed, once(client, 'message').then(() => 'answered')]);
    };
    await call(callOf(method));
    await call(callOf('eth_unsubscribe', ['0x1']));
    await servicer.stop();
    assert.equal(await call(callOf('eth_unsubscribe', ['0x1'])), isLoss ? 1_012 : 'answered');
  });
}

test('a missing path is tried twice and unpaid, and one that has worked is tried everywhere', async (t) => {
  const world = await RelayWorld.start(t);
  const backend = await new ScriptedBackend().start(world);
  const servicers = await Promise.all([1, 2, 3].map((number) => world.servicer(number, backend.url)));
  const url = `${await world.gateway(TIMEOUTS)}/v1/0021/path`;
  const server = new WebSocketServer({ noServer: true });
  const dial = async (refusals: number): Promise<unknown[]> => {
    let tries = 0;
    const headers = backend.add({
      onUpgrade: (request, socket, head) => {
        if (++tries > refusals) server.handleUpgrade(request, socket, head, (opened) => opened.close());
        else socket.end('HTTP/1.1 404 Not Found\r\n\r\n');
      },
    });
    const response = await new Promise<IncomingMessage>((resolve) =>
      new WebSocket(url, { headers })
        .once('upgrade', resolve)
        .once('unexpected-response', (_request, refusal) => resolve(refusal.resume())),
    );
    return [response.statusCode, tries];
  };
  assert.deepEqual(await dial(3), [404, 2]);
  assert.ok(servicers.every(({ logs }) => countLoggedRelays(logs) === 0));
  assert.deepEqual(await dial(1), [101, 2]);
  assert.deepEqual(await dial(2), [101, 3]);
});
