import assert from 'node:assert/strict';
import { EventEmitter, once } from 'node:events';
import { request as httpRequest, type ServerResponse } from 'node:http';
import { buffer } from 'node:stream/consumers';
import { type TestContext, test } from 'node:test';
import {
  DRAINED_CLOSE_CODE,
  encodeAnswersFrame,
  encodeFrame,
  FORM,
  FRAME,
  PART_BYTES,
} from '#actors/pocket/relay/wire/frames.ts';
import { StreamIntervals } from '#actors/pocket/relay/wire/stream-intervals.ts';
import { signBatch } from '#chain/relays/batch-signature.ts';
import { decodeRelayBatch, encodeHttpResponse, encodeRelayResult } from '#chain/relays/relay.ts';
import { encodeMetas } from '#chain/relays/relay-leaves.ts';
import { TICK_MS } from '#runtime/io/http/frame-channel.ts';
import { testKey } from '#test/support/relays/relay-node.ts';
import { FramePeer, requestOf, startSender, startSocketServer } from '#test/support/relays/relay-transport.ts';
import { RelayWorld } from '#test/support/relays/relay-world.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import type { RelaySuccess } from './types.ts';

const KEY = testKey(9);
const OPTIONS = { timeoutMs: 60_000 };
const INVALID = { reason: 'RELAY_ANSWER_INVALID', mayBeDone: true };
const responseOf = (bytes: number) => encodeHttpResponse({ status: 200, headers: [], body: new Uint8Array(bytes) });

/** A gateway's transport, and a servicer whose frames the test sends. */
async function start(t: TestContext) {
  const world = await RelayWorld.start(t);
  const arrivals = new EventEmitter();
  const url = await startSocketServer(world, (socket) => {
    const peer = new FramePeer(socket);
    socket.on('message', (frame: Buffer) => frame[0] === FRAME.BATCH && arrivals.emit('batch', peer));
  });
  world.node.stakeServicer(KEY, url);
  const { sender, route } = await startSender(world, KEY);
  /** Sends a relay, and returns when the servicer has it. */
  const relay = async () => {
    const outcome = sender.send(route, requestOf('/'), 1n, OPTIONS);
    const [peer] = (await once(arrivals, 'batch')) as [FramePeer];
    const { id, data } = await peer.next(FRAME.BATCH);
    const hash = sha256(encodeMetas(decodeRelayBatch(data), route.session.session_id)[0]!);
    const send = (type: number, bytes?: Uint8Array) => peer.socket.send(encodeFrame(type, id, 0, bytes));
    const answer = (
      payload: Uint8Array,
      { form = FORM.INLINE as number, key = KEY, requestHash = hash } = {},
    ): void => {
      const payloadHash = sha256(payload);
      const { signature } = signBatch('response', key.seed, [encodeRelayResult({ requestHash, code: 0, payloadHash })]);
      const data = form === FORM.PARTS ? payloadHash : payload;
      const framed = { id, code: 0, form, requestHash, length: payload.length, data };
      peer.socket.send(encodeAnswersFrame({ signature, answers: [framed] }));
    };
    return { outcome, peer, hash, send, answer };
  };
  const openStream = async () => {
    const { outcome, peer, hash, send, answer } = await relay();
    answer(responseOf(0), { form: FORM.STREAM });
    const intervals = new StreamIntervals(hash);
    const part = (data: Uint8Array): void => {
      intervals.addPart(0, data);
      send(FRAME.PART, data);
    };
    const seal = () => send(FRAME.SEAL, signBatch('response', KEY.seed, [intervals.seal()]).signature);
    return { stream: ((await outcome) as RelaySuccess).stream!, peer, send, part, seal };
  };
  return { sender, route, relay, openStream };
}

test('a forged answer fails its own relay only', async (t) => {
  const { relay } = await start(t);
  const honest = await relay();
  const large = responseOf(PART_BYTES + 100);
  const forgeries: ((rogue: typeof honest) => void)[] = [
    ({ answer }) => answer(responseOf(1), { key: testKey(8) }),
    ({ answer }) => answer(responseOf(1), { requestHash: honest.hash }),
    ({ send }) => send(FRAME.PART, large.subarray(0, PART_BYTES)),
    ({ answer, send }) => {
      answer(large, { form: FORM.PARTS });
      send(FRAME.PART, large.subarray(0, PART_BYTES));
      send(FRAME.PART, large.slice(PART_BYTES).fill(1));
    },
    ({ answer, send }) => {
      answer(large, { form: FORM.PARTS });
      send(FRAME.PART, large.subarray(0, 1));
    },
  ];
  for (const forge of forgeries) {
    const rogue = await relay();
    forge(rogue);
    assert.deepEqual(await rogue.outcome, INVALID, String(forge));
  }
  honest.answer(responseOf(3));
  assert.equal(((await honest.outcome) as RelaySuccess).response.body.length, 3);
});

test('an invalid frame closes the connection, and the next relay opens another', async (t) => {
  const { relay } = await start(t);
  for (const frame of [
    'text',
    new Uint8Array(3),
    encodeFrame(FRAME.CREDIT, 1),
    encodeFrame(FRAME.ANSWERS, 0, 1),
    new Uint8Array(2 ** 18),
  ]) {
    const { outcome, peer } = await relay();
    peer.socket.send(frame);
    assert.deepEqual(await outcome, INVALID);
  }
});

test('a closed connection tells which relays may have been executed', async (t) => {
  const { sender, route, relay } = await start(t);
  const drained = await relay();
  drained.peer.socket.close(DRAINED_CLOSE_CODE);
  assert.deepEqual(await drained.outcome, { reason: 'RELAY_SERVICER_STOPPING', mayBeDone: false });
  const { outcome, peer } = await relay();
  const upload = sender.send(route, requestOf('/', 'POST', new Uint8Array(48 * 2 ** 20)), 1n, OPTIONS);
  peer.socket.once('message', () => peer.socket.terminate());
  assert.deepEqual(await outcome, { reason: 'HTTP_BROKEN', mayBeDone: true });
  assert.deepEqual(await upload, { reason: 'HTTP_BROKEN', mayBeDone: false });
});

test('a servicer that stops reading is given up after its heartbeats', async (t) => {
  t.mock.timers.enable({ apis: ['setInterval'] });
  const { relay } = await start(t);
  const { outcome, peer } = await relay();
  peer.socket.pause();
  for (let i = 0; i < 16; i++) t.mock.timers.tick(TICK_MS);
  assert.deepEqual(await outcome, { reason: 'HTTP_TIMEOUT', mayBeDone: true });
});

test('a stream fails if it is forged, unsealed, beyond its credit or overcharged', async (t) => {
  type Rogue = Awaited<ReturnType<Awaited<ReturnType<typeof start>>['openStream']>>;
  const full = new Uint8Array(PART_BYTES);
  const repeat = (times: number, ...steps: (() => void)[]): void => {
    for (let i = 0; i < times; i++) for (const step of steps) step();
  };
  const cheats: ((rogue: Rogue) => void)[] = [
    ({ send, seal }) => repeat(1, () => send(FRAME.PART, Uint8Array.of(1)), seal),
    ({ send }) => send(FRAME.END, new Uint8Array(64)),
    ({ part }) => repeat(3, () => part(full)),
    ({ part, seal }) => repeat(5, () => repeat(2, () => part(full)), seal),
    ({ part, seal }) => repeat(50, () => part(Uint8Array.of(1)), seal),
  ];
  for (const cheat of cheats) {
    const { sender, openStream } = await start(t);
    const rogue = await openStream();
    cheat(rogue);
    await rogue.peer.next(FRAME.CANCEL);
    await assert.rejects(buffer(rogue.stream), { code: 'RELAY_ANSWER_INVALID' }, String(cheat));
    assert.ok(sender.bufferedBytes < PART_BYTES);
  }
});

test('a connection that breaks during the upgrade is not taken for a refusal', async (t) => {
  const world = await RelayWorld.start(t);
  const methods: string[] = [];
  const url = await world.backend(({ method, socket }) => {
    methods.push(method!);
    socket.destroy();
  });
  world.node.stakeServicer(KEY, url);
  const { sender, route } = await startSender(world, KEY);
  for (let i = 0; i < 2; i++) await sender.send(route, requestOf('/'), 1n, OPTIONS);
  assert.deepEqual(methods, ['GET', 'POST', 'GET', 'POST']);
});

test('a servicer without WebSockets gets each relay in a POST request of its own', async (t) => {
  const world = await RelayWorld.start(t);
  const arrivals = new EventEmitter();
  const backend = await world.backend((request, response) =>
    request.url === '/held' ? arrivals.emit('response', response) : response.end('quick'),
  );
  const servicer = await world.servicer(1, backend);
  // Like a released servicer, this proxy treats an upgrade as an ordinary request.
  const proxy = await world.backend((request, response) => {
    const forwarded = httpRequest(servicer.url + request.url, { method: request.method, agent: false }, (answer) =>
      answer.pipe(response.writeHead(answer.statusCode!)),
    );
    request.pipe(forwarded.on('error', () => undefined));
    response.once('close', () => forwarded.destroy());
  });
  const { sender, route: direct } = await startSender(world, servicer.key, { config: { batch_wait_ms: 20 } });
  const route = { ...direct, servicer: { ...direct.servicer, service_url: proxy } };
  const controller = new AbortController();
  const held = sender.send(route, requestOf('/held'), 1n, { ...OPTIONS, signal: controller.signal });
  const quick = sender.send(route, requestOf('/'), 1n, { ...OPTIONS, wantsRecord: true });
  const [response] = (await once(arrivals, 'response')) as [ServerResponse];
  const { response: answer, record } = (await quick) as RelaySuccess;
  assert.deepEqual([Buffer.from(answer.body).toString(), record !== undefined], ['quick', true]);
  controller.abort();
  await once(response, 'close');
  assert.deepEqual(await held, { reason: 'RELAY_CANCELLED', mayBeDone: true });
  assert.deepEqual(await sender.openSocket(route, { path: '/', headers: [] }, OPTIONS), {
    reason: 'RELAY_STREAMS_UNSUPPORTED',
    mayBeDone: false,
  });
});
