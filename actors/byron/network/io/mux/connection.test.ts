import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { type TestContext, test } from 'node:test';
import { hasCode } from '#runtime/errors.ts';
import { listenOnFreePort } from '#runtime/testing/free-port.ts';
import { VirtualClock } from '#runtime/testing/virtual-clock.ts';
import { encodeFrame } from '../../core/frame.ts';
import { handshake } from '../../core/protocols/handshake.ts';
import { keepAlive } from '../../core/protocols/keep-alive.ts';
import { Connection } from './connection.ts';
import { initiateHandshake } from './handshake.ts';

/** A connection on a virtual clock, and the raw socket of its peer. */
async function connectPair(t: TestContext): Promise<{ connection: Connection; peer: Socket; clock: VirtualClock }> {
  const server = createServer();
  const peer = connect(await listenOnFreePort(server), '127.0.0.1').on('error', () => undefined);
  const [socket] = await once(server, 'connection');
  server.close();
  t.after(() => peer.destroy());
  const clock = new VirtualClock();
  return { connection: new Connection(socket, clock, { moved: () => undefined }), peer, clock };
}

const oneByteFrame = encodeFrame({ protocol: keepAlive.number, from: 'initiator', payload: Uint8Array.of(0x82) }, 0);

test('many tiny frames before the handshake close the connection', async (t) => {
  const { connection, peer } = await connectPair(t);
  peer.write(Buffer.concat(Array.from({ length: 300 }, () => oneByteFrame)));
  assert.ok(hasCode(await connection.closed, 'PEER_PROTOCOL'));
});

test('a connection that is never used times out, and one that is used stays open', async (t) => {
  const [unused, used] = [await connectPair(t), await connectPair(t)];
  for (const { connection } of [unused, used]) connection.closeUnlessUsed(1_000);
  used.peer.write(oneByteFrame);
  await used.connection.open(keepAlive, 'server').begun();
  for (const { clock } of [unused, used]) clock.step();
  assert.ok(hasCode(await unused.connection.closed, 'PEER_TIMEOUT'));
  assert.ok(used.connection.isOpen);
});

test("a peer's refusal is reduced to a short printable line", async (t) => {
  const { connection, peer } = await connectPair(t);
  const text = `\u001b[2J\nforged line\u009b${'x'.repeat(2_000)}`;
  const payload = handshake.encode({ type: 'refuse', reason: 'refused', version: 14, text });
  peer.once('data', () => peer.write(encodeFrame({ protocol: 0, from: 'responder', payload }, 0)));
  const offer = { magic: 1, initiatorOnly: false, peerSharing: false, query: false };
  await assert.rejects(initiateHandshake(connection, 'node', offer), {
    code: 'PEER_REFUSED',
    message: /^[ -~]{512,600}$/,
  });
});
