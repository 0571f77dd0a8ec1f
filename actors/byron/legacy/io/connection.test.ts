import assert from 'node:assert/strict';
import type { Socket } from 'node:net';
import { Duplex } from 'node:stream';
import { test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { blob } from '#actors/byron/chain/cbor-writer.ts';
import { type Clock, systemClock } from '#runtime/clock.ts';
import { toErrorRecord } from '#runtime/errors.ts';
import { encodeFrame } from '../core/frames.ts';
import { CONNECT_REQUEST } from '../core/handshake.ts';
import { blockMessage, offerMessage } from '../core/messages.ts';
import { Multiplexer } from '../core/multiplexer.ts';
import { encodePeerData } from '../core/peer-data.ts';
import { Connection, type Conversation } from './connection.ts';

const IDLE_MS = 123_000;
const identity = { magic: 1, peerData: encodePeerData(1), firstNonce: 1n };

/** An inbound connection whose peer never reads, with timers that the test fires by their delay. */
function accept() {
  const timers = new Set<{ delayMs: number; callback: () => void }>();
  const after: Clock['after'] = (delayMs, callback) => {
    const timer = { delayMs, callback };
    timers.add(timer);
    return () => void timers.delete(timer);
  };
  const socket = Object.assign(new Duplex({ read() {}, write() {} }), { setNoDelay() {} });
  const conversations: Conversation[] = [];
  const connection = new Connection(socket as unknown as Socket, {
    ...identity,
    isOutbound: false,
    clock: { ...systemClock, after },
    idleMs: IDLE_MS,
    onEstablished() {},
    onBytes() {},
    onConversation: (conversation) => conversations.push(conversation),
  });
  return {
    connection,
    conversations,
    socket,
    async receive(bytes: Uint8Array): Promise<void> {
      socket.push(bytes);
      await turn();
    },
    async fire(delayMs: number): Promise<void> {
      await turn();
      for (const timer of [...timers]) if (timer.delayMs === delayMs && timers.delete(timer)) timer.callback();
    },
    async assertTimedOut(action: RegExp): Promise<void> {
      const { code, message } = toErrorRecord(await connection.closed);
      assert.equal(code, 'PEER_TIMEOUT');
      assert.match(message, action);
      assert.equal(timers.size, 0);
    },
  };
}

test('a peer that stalls in the handshake, or stays silent after it, is disconnected', async () => {
  const stalled = accept();
  await stalled.receive(CONNECT_REQUEST.subarray(0, 10));
  await stalled.fire(15_000);
  await stalled.assertTimedOut(/handshake/);
  const silent = accept();
  await silent.receive(CONNECT_REQUEST);
  const unanswered = assert.rejects(
    silent.connection.converse('getHeaders', async () => undefined),
    /accept a conversation/,
  );
  await silent.fire(30_000);
  await unanswered;
  await silent.fire(IDLE_MS);
  await silent.assertTimedOut(/send anything/);
});

test('a peer that probes and never reads is disconnected', async () => {
  const { receive, assertTimedOut } = accept();
  await receive(CONNECT_REQUEST);
  for (let i = 0; i < 1_100; i++) await receive(encodeFrame({ type: 'probe' }));
  await assertTimedOut(/read its responses/);
});

test('unread output is limited in bytes too', async () => {
  const { connection, conversations, receive, assertTimedOut } = accept();
  const peer = new Multiplexer(identity);
  peer.begin(peer.open('stream'), 'stream');
  await receive(Buffer.concat([CONNECT_REQUEST, peer.takeOutput()]));
  conversations[0]!.send(blockMessage, { type: 'block', bytes: new Uint8Array(8_000_000) });
  await assert.rejects(connection.sleep(1));
  await assertTimedOut(/read its responses/);
});

test('a connection has one request in flight, and drops the others when it closes', async () => {
  const { connection } = accept();
  const reason = new Error('closed');
  const first = connection.inTurn(async () => {
    await turn();
    connection.close(reason);
  });
  await assert.rejects(
    connection.inTurn(() => assert.fail('ran out of turn')),
    reason,
  );
  await first;
});

test('a flooding peer is paused, and gets no second large response while the first is unread', async () => {
  const { connection, conversations, socket, receive, fire, assertTimedOut } = accept();
  const peer = new Multiplexer(identity);
  const state = peer.open('offerTransaction');
  peer.begin(state, 'offerTransaction');
  const bytes = blob(new Uint8Array(60_000));
  for (let i = 0; i < 35; i++) peer.send(state, offerMessage.encode({ type: 'transaction', bytes }));
  await receive(Buffer.concat([CONNECT_REQUEST, peer.takeOutput()]));
  assert(socket.isPaused());
  const conversation = conversations[0]!;
  for (let i = 0; i < 5; i++) await conversation.receive(offerMessage);
  assert(!socket.isPaused());

  const large = { type: 'block', bytes: blob(new Uint8Array(500_000)) } as const;
  await connection.whenWritable(async () => conversation.send(blockMessage, large));
  const second = assert.rejects(
    connection.whenWritable(() => assert.fail('loaded a second response')),
    { code: 'PEER_TIMEOUT' },
  );
  await fire(60_000);
  await second;
  await assertTimedOut(/read a response/);
});
