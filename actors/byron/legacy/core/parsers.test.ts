// @own-process: it measures the memory of the process.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { blob, head, join, list, record } from '#actors/byron/chain/cbor-writer.ts';
import { CodedError } from '#runtime/errors.ts';
import * as fc from '#runtime/testing/fast-check.ts';
import { toHex } from '#wasm/bytes.ts';
import { HASH, multiplexer, mutated, OPENERS, RECORDING, SAMPLES } from '../testing/samples.ts';
import { encodeFrame, u32 } from './frames.ts';
import { answerConnectRequest, CONNECT_REQUEST, readConnectReply } from './handshake.ts';
import { decode, getHeadersMessage, subscribeMessage } from './messages.ts';
import { CONVERSATIONS_MAX, type ConversationState } from './multiplexer.ts';
import { type ConversationKind, decodePeerData, encodePeerData } from './peer-data.ts';

/** Feeds bytes in pieces and decodes every message. */
function receiveAll(bytes: Uint8Array, pieceBytes: number): unknown[] {
  const own = multiplexer();
  const opened: ConversationState[] = [];
  for (let at = 0; at < bytes.length; at += pieceBytes) opened.push(...own.push(bytes.subarray(at, at + pieceBytes)));
  assert(own.queuedBytes <= bytes.length && own.takeOutput().length <= 16 * bytes.length + 200);
  const messages = opened.flatMap(({ kind, messages }) => {
    const { codec } = OPENERS[kind as ConversationKind]?.[0] ?? { codec: subscribeMessage };
    return messages.map((message) => decode<unknown>(codec, message));
  });
  for (const conversation of opened) own.close(conversation);
  return messages;
}

/** The code of the error, which must be one that blames the peer, or `undefined` if the input is still valid. */
function failureOf(parse: () => unknown): string | undefined {
  try {
    parse();
    return undefined;
  } catch (error) {
    assert(error instanceof CodedError && /^PEER_(PROTOCOL|REFUSED)$/.test(error.code), error as Error);
    return error.code;
  }
}

test('legacy conversations arrive intact however the bytes are split', () => {
  const sent = Object.values(OPENERS).flatMap((samples) => samples.map(({ message }) => message));
  for (const pieceBytes of [1, 3, 7, 100, RECORDING.length]) assert.deepEqual(receiveAll(RECORDING, pieceBytes), sent);
});

test('a mutated legacy byte stream is valid, incomplete or a coded error, and allocates little', async () => {
  const bufferBytes = (): number => process.memoryUsage().arrayBuffers;
  let failures = 0;
  const property = fc.property(mutated(RECORDING), fc.integer({ min: 1, max: 2_000 }), (bytes, pieceBytes) => {
    const before = bufferBytes();
    if (failureOf(() => receiveAll(bytes, pieceBytes))) failures++;
    // No length field, however large, is allocated before its bytes arrive.
    assert(bufferBytes() - before < 500_000);
  });
  await fc.assert(property, { numRuns: 800 });
  assert(failures > 400, `${failures}`);
});

test('a mutated legacy message is valid or a coded error, and a truncated one is always an error', async () => {
  for (const { codec, message, bytes } of SAMPLES) {
    assert.deepEqual(decode(codec, bytes), message);
    for (let end = 0; end < bytes.length; end++)
      assert.equal(
        failureOf(() => decode(codec, bytes.subarray(0, end))),
        'PEER_PROTOCOL',
      );
    await fc.assert(fc.property(mutated(bytes), (input) => void failureOf(() => decode(codec, input))));
  }
});

test('a mutated legacy handshake is accepted, incomplete or refused', async () => {
  const property = fc.property(mutated(CONNECT_REQUEST), (bytes) => {
    for (const result of [answerConnectRequest(bytes, '127.0.0.1'), readConnectReply(bytes)])
      if (result !== undefined && 'refusal' in result) assert.equal(result.refusal.code, 'PEER_REFUSED');
  });
  await fc.assert(property, { numRuns: 500 });
});

test('the legacy handshake checks the version, the endpoint and the claimed host', () => {
  const reply = (version: number, endpoint: number, address: string): string => {
    const own = Buffer.from(address);
    const request = join(u32(version), u32(8 + own.length), u32(endpoint), u32(own.length), own);
    return toHex(answerConnectRequest(request, '::ffff:127.0.0.1')!.reply);
  };
  assert.equal(reply(0, 0, ''), '00000000');
  assert.equal(reply(0, 0, '127.0.0.1:3000:0'), '00000000');
  assert.equal(reply(1, 0, ''), 'ffffffff00000000');
  assert.equal(reply(0, 1, ''), '00000001');
  assert.equal(reply(0, 0, 'nonsense'), '00000001');
  assert.equal(reply(0, 0, 'a:3000:0'), `00000003000000016100000009${toHex(Buffer.from('127.0.0.1'))}`);
});

test('peer data carries the magic as a signed number, and another network is refused', () => {
  assert.match(toHex(encodePeerData(0xffff_ffff)), /^8420/);
  assert(decodePeerData(encodePeerData(0xffff_ffff), 0xffff_ffff).has('stream'));
  assert.throws(() => decodePeerData(encodePeerData(2), 1), {
    code: 'PEER_REFUSED',
    message: /magic 2 differs from 1/,
  });
});

test('legacy sizes and counts are limited', () => {
  const fails = (kind: ConversationKind, count: number, bytes: Uint8Array, message: RegExp): void => {
    const peer = multiplexer();
    for (let i = 0; i < count; i++) {
      const conversation = peer.open(kind);
      peer.begin(conversation, kind);
      peer.send(conversation, bytes);
    }
    assert.throws(() => multiplexer().push(peer.takeOutput()), { code: 'PEER_PROTOCOL', message });
  };
  fails('getHeaders', CONVERSATIONS_MAX + 1, new Uint8Array(), /concurrent conversations/);
  fails('offerTransaction', 1, head(2, 70_000), /more than 66000 bytes/);
  fails('subscribe', 1, new Uint8Array(10_000), /without waiting/);
  fails('stream', 1, new Uint8Array(40).fill(0x81), /nested/);
  const opens = Array.from({ length: 1_025 }, (_, i) => encodeFrame({ type: 'open', id: 1_024 + i }));
  assert.throws(() => multiplexer().push(join(...opens)), /more than 1024 light connections/);
  assert.throws(() => multiplexer().push(join(opens[0]!, u32(1_024), u32(2 ** 31))), /a frame of more than/);
  const checkpoints = list(...Array.from({ length: 129 }, () => blob(HASH)));
  assert.throws(() => decode(getHeadersMessage, record(checkpoints, record())), /at most 128/);
});

test('a probe is answered, and the socket is closed only when both sides are done', () => {
  const own = multiplexer();
  const answer = (frame: Parameters<typeof encodeFrame>[0]): string => {
    own.takeOutput();
    own.push(encodeFrame(frame));
    return toHex(own.takeOutput());
  };
  assert.equal(answer({ type: 'probe' }), '00000005');
  const conversation = own.open('getHeaders');
  assert.equal(answer({ type: 'closeSocket', id: 1_024 }), '');
  own.close(conversation);
  assert.equal(answer({ type: 'closeSocket', id: 0 }), '');
  assert(!own.isFinished);
  assert.equal(answer({ type: 'closeSocket', id: 1_024 }), '0000000200000000');
  assert(own.isFinished);
});
