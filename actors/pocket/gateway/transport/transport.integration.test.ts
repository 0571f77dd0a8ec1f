// @own-process: it counts all timers, and replaces the certificate authorities.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { EventEmitter, once } from 'node:events';
import { readFileSync } from 'node:fs';
import { request as httpRequest, type IncomingMessage, type ServerResponse } from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import { connect, type Socket } from 'node:net';
import { pipeline } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { type TestContext, test } from 'node:test';
import { getCACertificates, setDefaultCACertificates } from 'node:tls';
import { WebSocket } from 'ws';
import { encodeFrame, FRAME, RELAYS_PATH, STREAM_METHOD, SUBPROTOCOL } from '#actors/pocket/relay/wire/frames.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { SIGNATURE_BYTES } from '#chain/encoding/sizes.ts';
import { verifyRecord } from '#chain/relays/counted-relay.ts';
import { encodeHttpRequest } from '#chain/relays/relay.ts';
import { createCertificate } from '#test/support/certificate.ts';
import { until } from '#test/support/command.ts';
import { listenLocally } from '#test/support/http.ts';
import { startHttp2Server } from '#test/support/http2.ts';
import {
  countLoggedRelays,
  FramePeer,
  requestOf,
  type SenderOptions,
  signedBatchOf,
  startSender,
  startSocketServer,
} from '#test/support/relays/relay-transport.ts';
import { RelayWorld } from '#test/support/relays/relay-world.ts';
import type { RelayFailure, RelayOutcome, RelaySuccess, SendOptions, SocketMessage } from './types.ts';

const OPTIONS = { timeoutMs: 60_000 };
const LARGE = randomBytes(3 * 2 ** 20);

/** A gateway's transport, a servicer, and a backend whose `/held`, `/events` and WebSockets the test operates. */
async function start(t: TestContext, options: SenderOptions = {}) {
  const world = await RelayWorld.start(t);
  const arrivals = new EventEmitter();
  const answer = async (request: IncomingMessage, response: ServerResponse): Promise<unknown> => {
    if (request.url === '/events') response.writeHead(200, { 'content-type': 'text/event-stream' }).flushHeaders();
    if (request.url === '/held' || request.url === '/events') return arrivals.emit('response', response);
    return response.end(request.url === '/large' ? LARGE : await buffer(request));
  };
  const url = await startSocketServer(world, (socket) => arrivals.emit('socket', socket), answer);
  const servicer = await world.servicer(1, url);
  const { sender, route } = await startSender(world, servicer.key, options);
  const send = (path: string, more: Partial<SendOptions> = {}, body = Buffer.from('small')) =>
    sender.send(route, requestOf(path, 'POST', body), 1n, { ...OPTIONS, ...more });
  /** Returns when the backend has the request. */
  const hold = async (path: string, more: Partial<SendOptions> = {}) => {
    const outcome = send(path, more);
    const [response] = (await once(arrivals, 'response')) as [ServerResponse];
    return { outcome, response };
  };
  const openSocket = async () => {
    const opening = sender.openSocket(route, { path: '/', headers: [] }, OPTIONS);
    const [backend] = (await once(arrivals, 'socket')) as [WebSocket];
    const opened = await opening;
    assert.ok('socket' in opened, JSON.stringify(opened));
    return { socket: opened.socket, backend };
  };
  const paid = () => countLoggedRelays(servicer.logs);
  return { world, servicer, sender, route, arrivals, send, hold, openSocket, paid };
}

function served(outcome: RelayOutcome): RelaySuccess {
  assert.ok('response' in outcome, (outcome as RelayFailure).reason);
  return outcome;
}

const textOf = (outcome: RelayOutcome): string => Buffer.from(served(outcome).response.body).toString();

test('a slow or large answer does not hold up its batch, and every record is a valid proof', async (t) => {
  const { servicer, sender, route, send, hold, paid } = await start(t, { config: { batch_wait_ms: 20 } });
  const wantsRecord = { wantsRecord: true };
  const others = [
    send('/', wantsRecord),
    send('/', wantsRecord),
    send('/large', wantsRecord),
    send('/', wantsRecord, LARGE),
  ];
  const { outcome, response } = await hold('/held', wantsRecord);
  const answers = (await Promise.all(others)).map(served);
  assert.deepEqual(
    answers.map(({ response: { body } }) => (LARGE.equals(body) ? 'large' : Buffer.from(body).toString())),
    ['small', 'small', 'large', 'large'],
  );
  response.end('slow');
  assert.equal(textOf(await outcome), 'slow');
  const terms = {
    sessionId: route.session.session_id,
    servicer: servicer.key.publicKey,
    signers: route.session.application.gateways,
    minUnits: 1n,
    target: null,
    secret: new Uint8Array(),
  };
  for (const { record } of [...answers, served(await outcome)])
    assert.equal(verifyRecord(record!, terms).computeUnits, 1n);
  assert.equal(paid(), 5);
  await until('empty buffers', () => sender.bufferedBytes === 0);
});

test("answers within the gateway's limit do not fail each other, and one beyond it is not paid", async (t) => {
  const { send, paid } = await start(t, { config: { max_answer_bytes: 65_536, batch_wait_ms: 50 } });
  const bodies = [Buffer.from('small'), ...Array.from({ length: 8 }, () => Buffer.alloc(10_000, 'x'))];
  const [tooLarge, ...rest] = await Promise.all([send('/large'), ...bodies.map((body) => send('/', {}, body))]);
  assert.deepEqual(tooLarge, { reason: 'RELAY_ANSWER_TOO_LARGE', mayBeDone: true });
  assert.deepEqual(rest.map(textOf), bodies.map(String));
  assert.equal(paid(), 9);
});

test('only a relay for a busy servicer waits for others', async (t) => {
  const { send, hold } = await start(t, { config: { batch_wait_ms: 97 } });
  const timers = t.mock.method(globalThis, 'setTimeout');
  const countWaits = (): number => timers.mock.calls.filter(({ arguments: [, delayMs] }) => delayMs === 97).length;
  assert.equal(textOf(await send('/')), 'small');
  const { outcome, response } = await hold('/held');
  assert.equal(countWaits(), 0);
  assert.deepEqual((await Promise.all([send('/'), send('/')])).map(textOf), ['small', 'small']);
  assert.equal(countWaits(), 1);
  response.end();
  await outcome;
});

test('a gateway without memory for a large answer fails only that relay', async (t) => {
  const { sender, send } = await start(t, { config: { max_buffered_bytes: 2 ** 20 } });
  const [large, upload, small] = await Promise.all([send('/large'), send('/', {}, LARGE), send('/')]);
  assert.deepEqual(large, { reason: 'GATEWAY_FULL', mayBeDone: true });
  assert.deepEqual(upload, { reason: 'GATEWAY_FULL', mayBeDone: false });
  assert.equal(textOf(small), 'small');
  await until('empty buffers', () => sender.bufferedBytes === 0);
});

test('a cancelled relay aborts its backend call and is not paid', async (t) => {
  const { send, hold, paid } = await start(t);
  const controller = new AbortController();
  const { outcome, response } = await hold('/held', { signal: controller.signal });
  controller.abort();
  await once(response, 'close');
  assert.deepEqual(await outcome, { reason: 'RELAY_CANCELLED', mayBeDone: true });
  assert.deepEqual(await send('/', { signal: controller.signal }), { reason: 'RELAY_CANCELLED', mayBeDone: false });
  assert.equal(((await send('/held', { timeoutMs: 20 })) as RelayFailure).reason, 'HTTP_TIMEOUT');
  assert.equal(textOf(await send('/')), 'small');
  assert.equal(paid(), 1);
});

test('a servicer that shuts down answers the relays in progress, ends sockets, and executes nothing new', async (t) => {
  const { servicer, send, hold, openSocket } = await start(t);
  const { socket } = await openSocket();
  const { outcome, response } = await hold('/held');
  const stopped = servicer.stop();
  assert.deepEqual(await socket.closed, { reason: 'RELAY_SERVICER_STOPPING' });
  assert.equal(((await send('/')) as RelayFailure).mayBeDone, false);
  response.end('finished');
  assert.equal(textOf(await outcome), 'finished');
  await stopped;
});

test('events reach an HTTP client one by one, and its departure reaches the backend', async (t) => {
  const { world, arrivals, paid } = await start(t);
  const url = await world.gateway();
  const open = async () => {
    const fetching = fetch(`${url}/v1/0021/events`);
    const [backend] = (await once(arrivals, 'response')) as [ServerResponse];
    return { backend, reader: (await fetching).body!.getReader() };
  };
  const { backend, reader } = await open();
  for (const event of ['data: 1\n\n', 'data: 2\n\n']) {
    backend.write(event);
    assert.equal(Buffer.from((await reader.read()).value!).toString(), event);
  }
  backend.end();
  assert.equal((await reader.read()).done, true);
  assert.equal(paid(), 1, 'a short stream costs one relay');
  const left = await open();
  await Promise.all([once(left.backend, 'close'), left.reader.cancel()]);
  const broken = await open();
  broken.backend.destroy();
  await assert.rejects(broken.reader.read(), 'a stream that breaks off does not look complete');
});

test('an unread stream stalls only itself, and is paid by intervals as it is read', async (t) => {
  const { sender, send, hold, paid } = await start(t);
  const { outcome, response } = await hold('/events');
  response.end(LARGE);
  const { stream } = served(await outcome);
  await until('a full window', () => sender.bufferedBytes > 200_000);
  assert.ok(LARGE.equals(served(await send('/large')).response.body));
  assert.ok(sender.bufferedBytes < 300_000, `${sender.bufferedBytes} bytes are buffered`);
  assert.ok(LARGE.equals(await buffer(stream!)));
  // An interval has 64 to 96 KiB. The last payments may still be under way.
  assert.ok(paid() >= 32 - 4 && paid() <= 1 + 49, `${paid()} relays`);
});

for (const isSeated of [true, false]) {
  test(`a stream outlives its session if the servicer has ${isSeated ? 'a' : 'no'} seat in the next`, async (t) => {
    const unseated = { sessions: { current: async () => ({ ...route.session, servicers: [] }) } };
    const { world, route, send, hold, paid } = await start(t, isSeated ? {} : unseated);
    const { outcome, response } = await hold('/events');
    const { stream } = served(await outcome);
    world.node.height = 45;
    await until('the end of the session', async () => 'reason' in (await send('/')));
    const before = paid();
    response.end(LARGE);
    assert.ok(LARGE.equals(await buffer(stream!)));
    assert.equal(paid() - before > 20, isSeated);
  });
}

test('a socket carries messages in order with their boundaries and kinds, and each call is paid', async (t) => {
  const { sender, openSocket, paid } = await start(t);
  const { socket, backend } = await openSocket();
  const messages = [
    Buffer.from('first'),
    LARGE.subarray(0, 40_000),
    Buffer.alloc(0),
    Buffer.from('é'),
    Buffer.from('last'),
  ].map((data, i) => ({ data, isBinary: i === 1 || i === 4 }));
  let count = 0;
  backend.on('message', (data: Buffer, binary) => {
    backend.send(data, { binary });
    if (++count === messages.length) backend.close(4_321);
  });
  assert.deepEqual(
    await Promise.all(messages.map((message) => socket.send(message))),
    messages.map(() => null),
  );
  const received: SocketMessage[] = [];
  socket.onMessage((message) => received.push(message));
  assert.deepEqual(await socket.closed, { reason: 'RELAY_BACKEND_CLOSED', closeCode: 4_321 });
  assert.deepEqual(received, messages);
  assert.equal(paid(), 1 + messages.length);
  await until('empty buffers', () => sender.bufferedBytes === 0);
});

test("a backend's close reason follows the signature, and an invalid close of a gateway is made valid", async (t) => {
  const { world, servicer, arrivals } = await start(t);
  const peer = new FramePeer(new WebSocket(servicer.url + RELAYS_PATH, SUBPROTOCOL));
  await once(peer.socket, 'open');
  const open = async (id: number): Promise<WebSocket> => {
    const batch = signedBatchOf(world, servicer.key, [encodeHttpRequest(requestOf('/', STREAM_METHOD.SOCKET))]);
    peer.socket.send(encodeFrame(FRAME.BATCH, id, 1, batch));
    const [[backend]] = await Promise.all([once(arrivals, 'socket'), peer.next(FRAME.ANSWERS)]);
    return backend;
  };
  (await open(1)).close(4_321, 'a reason');
  const { value, data } = await peer.next(FRAME.END);
  assert.deepEqual([value, Buffer.from(data.subarray(SIGNATURE_BYTES)).toString()], [4_321, 'a reason']);
  for (const [i, code] of [0, 1_000, 1_015, 70_000].entries()) {
    const backend = await open(2 + i);
    peer.socket.send(encodeFrame(FRAME.CANCEL, 2 + i, code, Buffer.alloc(100, 0xff)));
    assert.equal(String(await once(backend, 'close')), '1000,');
  }
});

test('a message that is rejected closes the socket before any later one reaches the backend', async (t) => {
  const { world, openSocket } = await start(t);
  // The allowance is four units of 42 uPOKT, and opening the socket takes one.
  world.node.stake = String(4 * 42 * 4);
  const { socket, backend } = await openSocket();
  const received: string[] = [];
  backend.on('message', (data) => received.push(String(data)));
  const closed = once(backend, 'close');
  const texts = ['1', '2', '[3,3]', '4'];
  const failures = await Promise.all(texts.map((text) => socket.send({ data: Buffer.from(text), isBinary: false })));
  assert.deepEqual(
    failures.map((failure) => failure?.reason),
    [undefined, undefined, 'RELAY_ALLOWANCE_SPENT', 'RELAY_BACKEND_DOWN'],
  );
  await Promise.all([closed, socket.closed]);
  assert.deepEqual(received, ['1', '2']);
});

test('the address guard also applies to sockets', async (t) => {
  const { sender, route } = await start(t, { guard: async () => false });
  const outcome = await sender.openSocket(route, { path: '/', headers: [] }, OPTIONS);
  assert.ok('reason' in outcome);
  assert.deepEqual([outcome.reason, outcome.mayBeDone], ['HTTP_ADDRESS_BLOCKED', false]);
  assert.match(outcome.cause!, /not a public address/);
});

test('a failure names its cause, such as a bad certificate', async (t) => {
  const { sender, route } = await start(t);
  const { certFile, keyFile } = createCertificate();
  const server = createHttpsServer({ cert: readFileSync(certFile), key: readFileSync(keyFile) });
  t.after(() => server.close());
  const servicer = { ...route.servicer, service_url: (await listenLocally(server)).replace('http', 'https') };
  const outcome = await sender.send({ ...route, servicer }, requestOf('/', 'POST', Buffer.from('x')), 1n, OPTIONS);
  assert.match((outcome as RelayFailure).cause!, /self.signed certificate/);
});

test('a servicer behind a TLS proxy that offers HTTP/2 carries calls and WebSockets', async (t) => {
  const { world, servicer, arrivals } = await start(t);
  // The proxy forwards only upgrades, so a gateway that falls back to POST fails.
  const proxy = await startHttp2Server(t, (_request, response) => response.writeHead(502).end());
  proxy.server.on('upgrade', ({ url, headers }: IncomingMessage, client: Socket) => {
    const lines = Object.entries(headers).map(([name, value]) => `${name}: ${value}\r\n`);
    const upstream = connect(Number(new URL(servicer.url).port), '127.0.0.1');
    upstream.write(`GET ${url} HTTP/1.1\r\n${lines.join('')}\r\n`);
    pipeline(client, upstream, client, () => undefined);
  });
  const authorities = getCACertificates();
  setDefaultCACertificates([proxy.ca]);
  t.after(() => setDefaultCACertificates(authorities));
  world.node.unstakeServicer(servicer.key);
  world.node.stakeServicer(servicer.key, proxy.url);
  world.node.height += 10;
  const url = `${await world.gateway()}/v1/0021/echo`;
  assert.equal(await (await fetch(url, { method: 'POST', body: 'call' })).text(), 'call');
  arrivals.once('socket', (backend: WebSocket) => backend.on('message', (data) => backend.send(data)));
  const socket = new WebSocket(url);
  await once(socket, 'open');
  socket.send('message');
  assert.equal(String((await once(socket, 'message'))[0]), 'message');
  socket.close();
});

test('a client that accepts a stream gets a servicer with a WebSocket, and one with POST only if there is no other', async (t) => {
  const { world, servicer, arrivals } = await start(t);
  const other = await world.servicer(2, await world.backend((_request, response) => response.end('buffered')));
  const withoutUpgrades = await world.backend((request, response) => {
    if (request.method !== 'POST') return void response.writeHead(404).end();
    request.pipe(httpRequest(other.url + request.url, { method: 'POST' }, (answer) => answer.pipe(response)));
  });
  world.node.unstakeServicer(other.key);
  world.node.stakeServicer(other.key, withoutUpgrades);
  world.node.height += 10;
  const { url, reload } = await world.startGateway({
    services: { '0021': { preferred_servicers: [toHex(other.key.address)] } },
  });
  const get = () => fetch(`${url}/v1/0021/events`, { headers: { accept: 'text/event-stream' } });
  arrivals.once('response', (response: ServerResponse) => response.end('streamed'));
  assert.equal(await (await get()).text(), 'streamed');
  await reload({ services: { '0021': { denied_servicers: [toHex(servicer.key.address)] } } });
  assert.equal(await (await get()).text(), 'buffered');
});
