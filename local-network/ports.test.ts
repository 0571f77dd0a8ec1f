import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { test } from 'node:test';
import { listenOnFreePort } from '#runtime/testing/free-port.ts';
import { chooseAdditionalPorts, chooseHomePorts, choosePorts, reusePort } from './ports.ts';

test('networks that do not know each other get different ports, although no node listens yet', async () => {
  // Without reservations, 400 ports out of 12,000 would repeat one in 999 of 1,000 runs.
  const ports = await Promise.all(Array.from({ length: 400 }, () => chooseAdditionalPorts([], 1)));
  assert.equal(new Set(ports.flat()).size, ports.length);
});

test('a network keeps its ports at the next start', async () => {
  const former = await choosePorts(2, []);
  assert.deepEqual(await choosePorts(2, former), former);
});

test('a network gives up a port that another process has reserved since, but a new home takes the one that it is given', async () => {
  // Each instance of the module has reservations of its own.
  const other = await import(`${import.meta.resolve('./ports.ts')}?other`);
  const [ports] = await other.choosePorts(1, []);
  assert.notEqual((await choosePorts(1, [ports]))[0]!.rpc, ports.rpc);
  assert.notEqual(await reusePort(ports.p2p, []), ports.p2p);
  assert.deepEqual(await chooseHomePorts(ports), ports);
});

test('a new home keeps a port that only an outgoing connection has', async (t) => {
  const server = createServer();
  const client = connect(await listenOnFreePort(server), '127.0.0.1');
  t.after(() => void client.destroy());
  t.after(() => void server.close());
  await once(client, 'connect');
  assert.equal((await chooseHomePorts({ p2p: client.localPort! })).p2p, client.localPort);
});
