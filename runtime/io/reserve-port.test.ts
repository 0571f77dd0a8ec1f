import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server } from 'node:net';
import { type TestContext, test } from 'node:test';
import { isEphemeralPort, type ReserveOptions, reservePort } from './reserve-port.ts';

const host = '127.0.0.1';
const skip = process.platform !== 'linux' && 'other systems let a server listen beside an outgoing connection';

async function listen(t: TestContext, port = 0): Promise<Server> {
  const server = createServer((socket) => socket.on('error', () => undefined));
  t.after(() => void server.close());
  await once(server.listen(port, host), 'listening');
  return server;
}

const portOf = (server: Server): number => (server.address() as AddressInfo).port;

/** A connection whose port the kernel has chosen. */
async function outgoing(t: TestContext) {
  const socket = connect(portOf(await listen(t)), host);
  t.after(() => void socket.destroy());
  await once(socket, 'connect');
  return { socket, port: socket.localPort! };
}

function reserve(port: number, options: Partial<ReserveOptions> = {}): Promise<() => void> {
  const defaults = { signal: new AbortController().signal, onWait: () => assert.fail('it waits') };
  return reservePort({ host, port, setting: 'rpc.port' }, { ...defaults, ...options });
}

test('it waits for an outgoing connection, and then lets servers listen in turn', { skip }, async (t) => {
  const { socket, port } = await outgoing(t);
  assert.ok(isEphemeralPort(port));
  await assert.rejects(listen(t, port), { code: 'EADDRINUSE' });
  // A reset leaves no TIME_WAIT.
  t.after(await reserve(port, { onWait: () => socket.resetAndDestroy() }));
  for (let count = 0; count < 2; count++) await once((await listen(t, port)).close(), 'close');
});

test('the wait has a limit, also in TIME_WAIT, and a shutdown ends it', { skip }, async (t) => {
  const { socket, port } = await outgoing(t);
  const busy = { code: 'PORT_BUSY', message: /outgoing connection.*change rpc\.port/ };
  await assert.rejects(reserve(port, { waitMs: 0 }), busy);
  await once(socket.end().resume(), 'close');
  await assert.rejects(reserve(port, { waitMs: 0 }), busy);
  const stop = new AbortController();
  await assert.rejects(reserve(port, { signal: stop.signal, onWait: () => stop.abort(new Error('stop')) }), /stop/);
});

test('it does not wait for a listener, which the server reports', async (t) => {
  const port = portOf(await listen(t));
  t.after(await reserve(port));
  await assert.rejects(listen(t, port), { code: 'EADDRINUSE' });
});
