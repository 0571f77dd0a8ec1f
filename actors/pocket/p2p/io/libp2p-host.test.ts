import assert from 'node:assert/strict';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { once } from 'node:events';
import type { Socket } from 'node:net';
import { type TestContext, test } from 'node:test';
import { generateKeyPair } from '@libp2p/crypto/keys';
import { AdaptiveTimeout } from '@libp2p/utils';
import { p2pConfigSchema } from '../config.ts';
import { until } from '../testing/network.ts';
import { startPeer } from '../testing/scripted-peer.ts';
import { type Host, SLOW_PEER_TIMEOUT_MS, startHost } from './libp2p-host.ts';

const TOPIC = 'test';
const ECHO = '/echo';
const DAY_MS = 86_400_000;

async function start(t: TestContext, listen: string[] = []): Promise<Host> {
  const config = p2pConfigSchema.parse({ listen, key_file: 'unused' });
  const host = await startHost({ config, key: await generateKeyPair('Ed25519'), gate: {}, topics: [TOPIC] });
  t.after(() => host.stop());
  return host;
}

/** Connects two hosts. Returns the dialer's socket, and a function that sends a message over it and awaits its echo. */
async function connectHosts(t: TestContext) {
  const [dialer, listener] = [await start(t), await start(t, ['/ip4/127.0.0.1/tcp/0'])];
  await listener.handle(ECHO, (stream) => stream.addEventListener('message', ({ data }) => stream.send(data)));
  const sockets: Socket[] = [];
  const onSocket = (message: unknown): void => void sockets.push((message as { socket: Socket }).socket);
  subscribe('net.client.socket', onSocket);
  t.after(() => unsubscribe('net.client.socket', onSocket));
  const connection = await dialer.dial(listener.getMultiaddrs());
  const socket = sockets.find(({ remotePort }) => String(connection.remoteAddr).includes(`/tcp/${remotePort}/`))!;
  const stream = await connection.newStream(ECHO);
  const echo = async (): Promise<void> => {
    const echoed = once(stream, 'message');
    stream.send(Uint8Array.of(1));
    await echoed;
  };
  return { socket, echo };
}

test('after the handshake, a socket may be silent for longer than a slow peer takes to respond', async (t) => {
  const { socket } = await connectHosts(t);
  assert.ok(socket.timeout! > SLOW_PEER_TIMEOUT_MS);
});

test('an encrypted frame is sent in one write, and received without an exception', async (t) => {
  const { socket, echo } = await connectHosts(t);
  const [writes, exceptions] = [t.mock.method(socket, 'write').mock, t.mock.method(globalThis, 'RangeError').mock];
  await echo();
  const frames = writes.calls.map(({ arguments: [bytes] }) => Buffer.from(bytes));
  assert.ok(frames.length > 0);
  for (const frame of frames) assert.equal(frame.length, 2 + frame.readUInt16BE());
  assert.equal(exceptions.callCount(), 0);
});

test('small messages are not each answered with a window update', async (t) => {
  const { socket, echo } = await connectHosts(t);
  const writes = t.mock.method(socket, 'write').mock;
  const count = 20;
  for (let sent = 0; sent < count; sent++) await echo();
  assert.ok(writes.callCount() < 1.5 * count, `${writes.callCount()} writes`);
});

test('gossipsub learns of the disconnection of a peer that has opened no stream for a day', async (t) => {
  const host = await start(t);
  const { identify, pubsub } = host.services;
  const peer = await startPeer(t, { listen: ['/ip4/127.0.0.1/tcp/0'] });
  const subscribers = () => [pubsub, peer.services.pubsub].map((one) => one.getSubscribers(TOPIC).length);
  for (const { services } of [host, peer]) services.pubsub.subscribe(TOPIC);
  await identify.identify(await host.dial(peer.getMultiaddrs()));
  await until(() => !subscribers().includes(0), 'both subscriptions');

  const now = performance.now.bind(performance);
  t.mock.method(performance, 'now', () => now() + DAY_MS);
  await peer.stop();
  await until(() => pubsub.getSubscribers(TOPIC).length === 0, 'the end of the subscription');
  assert.deepEqual(pubsub.getPeers(), []);
});

for (const stepMs of [DAY_MS, -DAY_MS]) {
  test(`the timeout of pings is unchanged by a clock step of ${stepMs} ms, and by its correction`, (t) => {
    const timeout = new AdaptiveTimeout({ minTimeout: 1_000 });
    const { now } = Date;
    let offsetMs = 0;
    t.mock.method(Date, 'now', () => now() + offsetMs);
    const timeouts = [0, stepMs, stepMs, 0, 0, 0].map((nextMs) => {
      const signal = timeout.getTimeoutSignal();
      offsetMs = nextMs;
      timeout.cleanUp(signal);
      return signal.timeout;
    });
    assert.deepEqual(timeouts, Array(6).fill(1_000));
  });
}
