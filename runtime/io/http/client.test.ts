import assert from 'node:assert/strict';
import { createServer, type Socket } from 'node:net';
import { type TestContext, test } from 'node:test';
import { until } from '#test/support/command.ts';
import { listenOnFreePort } from '../../testing/free-port.ts';
import { HttpClient } from './client.ts';
import type { AddressGuard } from './connector.ts';

const OK = 'HTTP/1.1 200 OK\r\nconnection: close\r\ncontent-length: 2\r\n\r\nok';

/** A loopback server that answers every request with these bytes and leaves the connection open. */
async function serve(t: TestContext, reply: string): Promise<{ port: number; sockets: Socket[] }> {
  const sockets: Socket[] = [];
  const server = createServer((socket) => {
    sockets.push(socket.on('error', () => undefined).on('data', () => socket.write(reply)));
  });
  t.after(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  return { port: await listenOnFreePort(server), sockets };
}

function clientOf(t: TestContext, url: string, guard?: AddressGuard) {
  const origin = new HttpClient(url, { connections: 1, maxBytes: 10_000, ...(guard && { guard }) });
  t.after(() => origin.close());
  return (method = 'GET') => origin.call({ method, path: '/', headers: [], body: null, timeoutMs: 10_000 });
}

test('a tunnel or an upgrade fails the call and closes its connection', async (t) => {
  const upgrade = 'HTTP/1.1 101 Switching Protocols\r\nconnection: upgrade\r\nupgrade: websocket\r\n\r\n';
  for (const [method, reply] of [
    ['GET', upgrade],
    ['CONNECT', 'HTTP/1.1 405 No\r\ncontent-length: 0\r\n\r\n'],
  ] as const) {
    const { port, sockets } = await serve(t, reply);
    await assert.rejects(clientOf(t, `http://127.0.0.1:${port}`)(method), { code: 'HTTP_BROKEN' });
    if (!sockets[0]!.closed) await new Promise((resolve) => sockets[0]!.once('close', resolve));
  }
});

test('informational responses are skipped, and a body of many tiny chunks arrives whole', async (t) => {
  const text = Array.from({ length: 3_000 }, (_, i) => i % 10);
  const chunks = text.map((digit) => `1\r\n${digit}\r\n`).join('');
  const hints = 'HTTP/1.1 103 Early Hints\r\nlink: </a>\r\n\r\n';
  const { port } = await serve(t, `${hints}HTTP/1.1 200 OK\r\ntransfer-encoding: chunked\r\n\r\n${chunks}0\r\n\r\n`);
  const { status, headers, body } = await clientOf(t, `http://127.0.0.1:${port}`)();
  assert.deepEqual([status, headers.link, Buffer.from(body).toString()], [200, undefined, text.join('')]);
});

test('the guard sees the resolved address before every connection', async (t) => {
  const { port, sockets } = await serve(t, OK);
  for (const host of ['127.0.0.1', 'localhost', '0x7f.1', '2130706433']) {
    const asked: string[] = [];
    let isAllowed = true;
    const call = clientOf(t, `http://${host}:${port}`, async (address, at) => {
      asked.push(`${address}:${at}`);
      return isAllowed && address === '127.0.0.1';
    });
    assert.equal((await call()).status, 200);
    assert.ok(asked.includes(`127.0.0.1:${port}`), `${host}: ${asked}`);
    isAllowed = false;
    await assert.rejects(call(), { code: 'HTTP_ADDRESS_BLOCKED' });
  }
  assert.equal(sockets.length, 4, 'blocked calls opened no connection');
});

test('a TLS handshake that hangs does not hold back the connections of other calls', async (t) => {
  const { port, sockets } = await serve(t, '');
  const client = new HttpClient(`https://127.0.0.1:${port}`, { connections: 2, maxBytes: 10_000 });
  t.after(() => client.close());
  const failures: unknown[] = [];
  const call = { method: 'GET', path: '/', headers: [], body: null, timeoutMs: 60_000 };
  for (let n = 0; n < 2; n++) client.call(call).catch((error) => failures.push(error));
  await until('two connections', () => sockets.length === 2);
  assert.deepEqual(failures, []);
});
