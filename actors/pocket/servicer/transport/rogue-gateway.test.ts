import assert from 'node:assert/strict';
import { EventEmitter, once } from 'node:events';
import type { ServerResponse } from 'node:http';
import { type TestContext, test } from 'node:test';
import { WebSocket } from 'ws';
import {
  decodeAnswers,
  encodeFrame,
  FRAME,
  MAX_ANSWER_HEADER,
  PART_BYTES,
  RELAYS_PATH,
  SUBPROTOCOL,
} from '#actors/pocket/relay/wire/frames.ts';
import { decodeStreamEnd } from '#actors/pocket/relay/wire/stream-intervals.ts';
import { ANSWER } from '#chain/relays/relay.ts';
import { TICK_MS } from '#runtime/io/http/frame-channel.ts';
import { until } from '#test/support/command.ts';
import { batchOfPaths, countLoggedRelays, FramePeer, postBatch } from '#test/support/relays/relay-transport.ts';
import { RelayWorld } from '#test/support/relays/relay-world.ts';

const MIB = 2 ** 20;

/** A servicer whose backend answers `/<n>` with n bytes. The test operates `/held`, `/events` and the ticks. */
async function start(t: TestContext, config: Parameters<RelayWorld['servicer']>[2] = {}) {
  t.mock.timers.enable({ apis: ['setInterval'] });
  const world = await RelayWorld.start(t);
  const arrivals = new EventEmitter();
  const backend = await world.backend(({ url }, response) => {
    if (url === '/events') response.writeHead(200, { 'content-type': 'application/x-ndjson' }).flushHeaders();
    if (url === '/held' || url === '/events') arrivals.emit('response', response);
    else response.end(Buffer.alloc(Number(url!.slice(1)) || 0));
  });
  const servicer = await world.servicer(1, backend, config);
  const batchOf = (...paths: string[]) => batchOfPaths(world, servicer.key, paths);
  const connect = async (protocol = SUBPROTOCOL) => {
    const peer = new FramePeer(new WebSocket(servicer.url + RELAYS_PATH, protocol));
    world.defer(async () => peer.socket.terminate());
    await once(peer.socket, 'open');
    const send = (...frame: Parameters<typeof encodeFrame>) => peer.socket.send(encodeFrame(...frame));
    /** Returns the answer's code. */
    const relay = async (id: number, path: string): Promise<number> => {
      send(FRAME.BATCH, id, 1, batchOf(path));
      const frame = await peer.next(FRAME.ANSWERS, FRAME.REFUSAL);
      if (frame.type === FRAME.REFUSAL) assert.fail(String(frame.data));
      return decodeAnswers(frame).answers[0]!.code;
    };
    /** Lets time pass on the servicer, while this peer shows that it is alive. */
    const wait = async (seconds: number): Promise<void> => {
      for (let i = 0; i < seconds && peer.socket.readyState === WebSocket.OPEN; i++) {
        peer.socket.ping();
        await Promise.race([once(peer.socket, 'pong'), peer.closed]);
        t.mock.timers.tick(TICK_MS);
      }
    };
    const refusal = async () => String((await peer.next(FRAME.REFUSAL)).data).split(':')[0];
    return { peer, send, relay, wait, refusal };
  };
  const arrival = async () => ((await once(arrivals, 'response')) as [ServerResponse])[0];
  return { servicer, batchOf, connect, arrival, paid: () => countLoggedRelays(servicer.logs) };
}

test('a frame that violates the protocol closes its connection only, and aborts its calls', async (t) => {
  const { batchOf, connect, arrival } = await start(t);
  const honest = await connect();
  const reusedId = encodeFrame(FRAME.BATCH, 1, 1, batchOf('/1'));
  const wrongCount = encodeFrame(FRAME.BATCH, 2, 257, batchOf('/1'));
  for (const frame of [
    'text',
    new Uint8Array(3),
    encodeFrame(FRAME.PART, 1),
    reusedId,
    wrongCount,
    new Uint8Array(MIB),
  ]) {
    const { peer, send } = await connect();
    send(FRAME.BATCH, 1, 1, batchOf('/held'));
    const call = await arrival();
    peer.socket.send(frame);
    await Promise.all([peer.closed, once(call, 'close')]);
  }
  assert.equal(await honest.relay(1, '/1'), ANSWER.SERVED);
});

test('an invalid batch or upload is refused with a code, and the connection goes on', async (t) => {
  const { batchOf, connect, paid } = await start(t, { max_body_bytes: 100_000 });
  const { send, relay, refusal } = await connect();
  const forged = batchOf('/1');
  forged[forged.length - 1]!++;
  const cases: [string, ...Parameters<typeof encodeFrame>][] = [
    ['RELAY_MALFORMED', FRAME.BATCH, 1, 1, Buffer.from('junk')],
    ['RELAY_MALFORMED', FRAME.BATCH, 1, 1, batchOf('/1', '/2')],
    ['RELAY_SIGNATURE_INVALID', FRAME.BATCH, 1, 1, forged],
    ['RELAY_TOO_LARGE', FRAME.UPLOAD, 1, 100_001, new Uint8Array(PART_BYTES)],
    ['RELAY_MALFORMED', FRAME.UPLOAD, 1, 100_000, new Uint8Array(1)],
  ];
  for (const [code, ...frame] of cases) {
    send(...frame);
    assert.equal(await refusal(), code);
  }
  assert.equal(await relay(1, '/1'), ANSWER.SERVED);
  assert.equal(paid(), 1);
});

test('unauthenticated connections are limited in number and in time', async (t) => {
  const { connect } = await start(t);
  await assert.rejects(connect('other'), /400/);
  const honest = await connect();
  await honest.relay(1, '/1');
  const unauthenticated = await Promise.all(Array.from({ length: 256 }, () => connect()));
  await assert.rejects(connect(), /503/);
  for (const { peer } of unauthenticated.slice(1)) peer.socket.terminate();
  for (let i = 0; i < 16; i++) await Promise.all([honest.wait(1), unauthenticated[0]!.wait(1)]);
  await unauthenticated[0]!.peer.closed;
  assert.equal(await honest.relay(2, '/1'), ANSWER.SERVED);
});

test('a gateway that never takes its large answers fills only part of the memory, and only for a while', async (t) => {
  const { connect, paid } = await start(t, { max_buffered_bytes: 8 * MIB });
  const [rogue, honest] = [await connect(), await connect()];
  for (const id of [1, 2]) assert.equal(await rogue.relay(id, `/${2.2 * 10 ** 6}`), ANSWER.SERVED);
  assert.equal(await honest.relay(1, `/${3 * MIB}`), ANSWER.NO_ROOM);
  assert.equal(await honest.relay(2, '/100'), ANSWER.SERVED);
  assert.equal(paid(), 3, 'a large answer is paid before its parts leave, and one without room is not');
  for (let i = 0; i < 20; i++) await Promise.all([rogue.wait(1), honest.wait(1)]);
  assert.equal(await honest.relay(3, `/${3 * MIB}`), ANSWER.SERVED);
});

test('a gateway that never reads is disconnected', async (t) => {
  const { batchOf, connect, arrival, paid } = await start(t);
  const { peer, send } = await connect();
  send(FRAME.BATCH, 1, 1, batchOf('/held'));
  const call = await arrival();
  peer.socket.pause();
  send(FRAME.BATCH, 2, 20, batchOf(...Array.from({ length: 20 }, () => `/${MIB}`)));
  await until('the answers', () => paid() === 20);
  for (let i = 0; i < 31; i++) t.mock.timers.tick(TICK_MS);
  await once(call, 'close');
});

test('a stream whose payment is withheld ends after a few intervals', async (t) => {
  const { connect, arrival, paid } = await start(t);
  const { peer, send, relay, wait } = await connect();
  const [backend] = await Promise.all([arrival(), relay(1, '/events')]);
  const closed = once(backend, 'close');
  backend.write(Buffer.alloc(4 * MIB));
  send(FRAME.CREDIT, 1, 100 * MIB);
  for (let i = 0; i < 5; i++) await peer.next(FRAME.SEAL);
  await wait(25);
  const { type, value } = await peer.next(FRAME.PART, FRAME.END);
  assert.deepEqual([type, decodeStreamEnd(value).reason, paid()], [FRAME.END, 'RELAY_STREAM_UNPAID', 1]);
  await closed;
});

test('an interval is sealed after ten seconds, and an idle stream begins no other', async (t) => {
  const { connect, arrival } = await start(t);
  const { peer, relay, wait } = await connect();
  const [backend] = await Promise.all([arrival(), relay(1, '/events')]);
  backend.write('{}\n');
  await peer.next(FRAME.PART);
  await wait(100);
  backend.end();
  const types = [await peer.next(FRAME.SEAL, FRAME.END), await peer.next(FRAME.SEAL, FRAME.END)].map(
    ({ type }) => type,
  );
  assert.deepEqual(types, [FRAME.SEAL, FRAME.END]);
});

test('the answers of a POST batch that exceed its limit are refused singly and unpaid', async (t) => {
  const { servicer, batchOf, paid } = await start(t);
  const body = batchOf('/70000', ...Array.from({ length: 8 }, () => '/10000'), '/5');
  const { codes } = await postBatch(servicer, body, { [MAX_ANSWER_HEADER]: '65536' });
  assert.deepEqual(codes, [ANSWER.ANSWER_TOO_LARGE, ANSWER.NO_ROOM, ANSWER.NO_ROOM, 0, 0, 0, 0, 0, 0, 0]);
  assert.equal(paid(), 7);
});
