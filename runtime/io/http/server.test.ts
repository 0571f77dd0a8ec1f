import assert from 'node:assert/strict';
import { on, once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { type TestContext, test } from 'node:test';
import pino from 'pino';
import { closeHttp, listenHttp } from './listen.ts';
import { createRelayServer, type Handler, type ServerLimits, type ServerTimeouts } from './server.ts';

/** More than the kernel buffers for a client that does not read. */
const LARGE = new Uint8Array(24 * 2 ** 20);
const NEVER_MS = 600_000;

async function startServer(t: TestContext, timeouts: Partial<ServerTimeouts>, given: Partial<ServerLimits> = {}) {
  const seen = { started: 0, refused: 0 };
  const handler: Handler = {
    answer({ url }) {
      seen.started++;
      if (url === '/hang') return new Promise(() => undefined);
      return Promise.resolve({ status: 200, headers: [], body: url === '/large' ? LARGE : new Uint8Array() });
    },
    refuse() {
      seen.refused++;
      return { status: 500, headers: [], body: new Uint8Array() };
    },
  };
  const limits = { max_connections: 8, max_body_bytes: 1_024, max_buffered_bytes: 1.5 * LARGE.length };
  const never = { headersMs: NEVER_MS, requestMs: NEVER_MS, sendMs: NEVER_MS, keepAliveMs: NEVER_MS };
  const server = createRelayServer({ ...limits, ...given }, handler, pino({ level: 'silent' }), {
    ...never,
    ...timeouts,
  });
  const url = await listenHttp(server, { host: '127.0.0.1', port: 0, address_file: '', section: 'test' });
  t.after(() => closeHttp(server));
  /** Sends the text, then neither reads nor closes. `released` resolves when the server has freed the connection. */
  const open = async (text: string) => {
    const accepted = once(server, 'connection');
    const client = connect({ port: Number(new URL(url).port), host: '127.0.0.1', allowHalfOpen: true });
    t.after(() => client.destroy());
    client.on('error', () => undefined).write(text);
    const [socket] = (await accepted) as [Socket];
    return { client, released: new Promise((resolve) => socket.once('close', resolve)) };
  };
  return { server, url, seen, open };
}

const get = (path: string): string => `GET ${path} HTTP/1.1\r\nhost: test\r\n\r\n`;

test('a client that stalls or sends garbage loses its connection even if it never closes', async (t) => {
  const { url, seen, open } = await startServer(t, { headersMs: 300, requestMs: 400, keepAliveMs: 100 });
  const halfBody = 'POST / HTTP/1.1\r\nhost: test\r\ncontent-length: 9\r\n\r\nabc';
  const connections = [];
  for (const text of ['', 'POST /v1/rel', 'not HTTP\r\n\r\n', halfBody, get('/'), 'CONNECT a:1 HTTP/1.1\r\n\r\n']) {
    connections.push(await open(text));
  }
  await Promise.all(connections.map(({ released }) => released));
  assert.equal((await fetch(url)).status, 200);
  assert.equal(seen.refused, 0, 'an aborted upload is not reported as an error');
});

test('a client that does not read its response is disconnected after the send timeout', async (t) => {
  const { server, open } = await startServer(t, { sendMs: 30_000 });
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const { client, released } = await open(get('/large'));
  await once(client, 'readable');
  t.mock.timers.tick(30_000 + LARGE.length / 100 + 1);
  await released;
  assert.equal(await new Promise((resolve) => server.getConnections((_error, count) => resolve(count))), 0);
});

test('unread responses stay within max_buffered_bytes, at the expense of the oldest', async (t) => {
  const { url, open } = await startServer(t, {});
  const { client, released } = await open(get('/large'));
  await once(client, 'readable');
  const body = await (await fetch(`${url}/large`)).arrayBuffer();
  await released;
  assert.equal(body.byteLength, LARGE.length);
});

test('one connection cannot start an unlimited number of pipelined requests', async (t) => {
  const { seen, open } = await startServer(t, {});
  await (await open(get('/hang').repeat(1_000))).released;
  assert.ok(seen.started <= 64, `${seen.started} requests started`);
});

test('a pipelined response that never had its turn is released with its connection', async (t) => {
  const { server, open } = await startServer(t, {});
  const requests = on(server, 'request');
  const { client, released } = await open(get('/hang') + get('/large'));
  await requests.next();
  const [, waiting] = (await requests.next()).value!;
  const onClose = t.mock.fn();
  waiting.on('close', onClose);
  client.destroy();
  await released;
  assert.equal(onClose.mock.callCount(), 1);
});

test('an upload without room is refused at once, and can be finished without a reset', async (t) => {
  const { server, url, open } = await startServer(t, {}, { max_body_bytes: 2 ** 23, max_buffered_bytes: 2 ** 21 });
  const post = (path: string, bytes: number) =>
    `POST ${path} HTTP/1.1\r\nhost: test\r\ncontent-length: ${bytes}\r\n\r\n`;
  const held = once(server, 'request').then(([request]) => once(request, 'end'));
  await open(post('/hang', 2 ** 20) + ' '.repeat(2 ** 20));
  await held;
  const { client } = await open(post('/', 2 ** 23) + ' '.repeat(2 ** 20));
  assert.match(String((await once(client, 'data'))[0]), /^HTTP\/1.1 500/);
  assert.equal((await fetch(url, { method: 'POST', body: 'small' })).status, 200);
  client.end(' '.repeat(7 * 2 ** 20));
  assert.deepEqual(await once(client, 'close'), [false]);
});

test('a head with many headers counts towards max_buffered_bytes', async (t) => {
  const { server, seen, open } = await startServer(t, {}, { max_buffered_bytes: 2 ** 19 });
  for (let i = 0; i < 3; i++) {
    const received = once(server, 'request');
    await open(`GET /hang HTTP/1.1\r\nhost: test\r\n${'a: b\r\n'.repeat(800)}\r\n`);
    await received;
  }
  assert.deepEqual(seen, { started: 2, refused: 1 });
});
