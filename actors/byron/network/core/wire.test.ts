import assert from 'node:assert/strict';
import { test } from 'node:test';
import { blob, embedded, head, join, list, record, text, uint } from '#actors/byron/chain/cbor-writer.ts';
import { MessageSplitter } from '#actors/byron/peering/message-splitter.ts';
import * as fc from '#runtime/testing/fast-check.ts';
import { toHex } from '#wasm/bytes.ts';
import { EgressQueue } from './egress-queue.ts';
import { encodeFrame, FRAME_PAYLOAD_BYTES, type Frame, FrameReader } from './frame.ts';

const FAULT = { code: 'PEER_PROTOCOL' };

/** Cuts bytes into pieces of these lengths, in turn. */
function* pieces(bytes: Uint8Array, lengths: readonly number[]): Generator<Uint8Array> {
  for (let at = 0, n = 0; at < bytes.length; n++) {
    const length = lengths[n % lengths.length] as number;
    yield bytes.subarray(at, at + length);
    at += length;
  }
}

const cuts = fc.array(fc.integer({ min: 1, max: 40 }), { minLength: 1, maxLength: 20 });

test('frames are reassembled however the stream is split', async () => {
  const frame = fc.record({
    protocol: fc.integer({ min: 0, max: 0x7fff }),
    from: fc.constantFrom('initiator' as const, 'responder' as const),
    payload: fc.uint8Array({ minLength: 1, maxLength: 100 }),
  });
  await fc.assert(
    fc.property(fc.array(frame, { minLength: 1, maxLength: 8 }), cuts, (frames, lengths) => {
      const reader = new FrameReader();
      const stream = join(...frames.map((one) => encodeFrame(one, 2 ** 40)));
      const got = [...pieces(stream, lengths)].flatMap((piece) => [...reader.push(piece)].map(shown));
      assert.deepEqual(got, frames.map(shown));
      assert.equal(reader.partial, false);
    }),
    { seed: 7, numRuns: 200 },
  );
});

const shown = ({ payload, ...frame }: Frame): object => ({ ...frame, payload: toHex(payload) });

test('a frame carries a timestamp, a sender bit, a protocol number and a length', () => {
  const payload = Uint8Array.of(0x81, 0x00);
  assert.equal(toHex(encodeFrame({ protocol: 2, from: 'initiator', payload }, 2 ** 32 + 1)), '00000001000200028100');
  assert.equal(toHex(encodeFrame({ protocol: 2, from: 'responder', payload }, 1)), '00000001800200028100');
  assert.throws(() => [...new FrameReader().push(new Uint8Array(8))], FAULT);
});

const value = fc.letrec<{ any: Uint8Array }>((tie) => {
  const some = fc.array(tie('any'), { maxLength: 4 });
  return {
    any: fc.oneof(
      { depthSize: 'small' },
      fc.bigInt({ min: 0n, max: 2n ** 64n - 1n }).map(uint),
      fc.uint8Array({ maxLength: 300 }).map(blob),
      fc.string().map(text),
      fc.constantFrom(0xf4, 0xf5, 0xf6).map((byte) => Uint8Array.of(byte)),
      some.map((inner) => record(...inner)),
      some.map((inner) => list(...inner)),
      some.map((inner) => join(head(5, inner.length), ...inner.flatMap((one) => [one, one]))),
      tie('any').map(embedded),
    ),
  };
}).any;

test('messages are split at their boundaries however the bytes arrive', async () => {
  await fc.assert(
    fc.property(fc.array(value, { minLength: 1, maxLength: 10 }), cuts, (messages, lengths) => {
      const splitter = new MessageSplitter();
      const got: string[] = [];
      for (const piece of pieces(join(...messages), lengths)) {
        splitter.push(piece);
        for (let message = splitter.next(100_000); message; message = splitter.next(100_000)) got.push(toHex(message));
      }
      assert.deepEqual(got, messages.map(toHex));
      assert.equal(splitter.waitingBytes, 0);
    }),
    { seed: 9, numRuns: 500 },
  );
});

test('an oversized message is rejected by its declared length, and invalid CBOR is rejected', () => {
  const next = (bytes: Uint8Array) => () => {
    const splitter = new MessageSplitter();
    splitter.push(bytes);
    return splitter.next(100);
  };
  assert.throws(next(head(2, 101)), FAULT);
  assert.throws(next(record(blob(new Uint8Array(99)))), FAULT);
  assert.equal(next(blob(new Uint8Array(98)))()?.length, 100);
  assert.throws(next(new Uint8Array(60).fill(0x81)), FAULT);
  assert.throws(next(Uint8Array.of(0xff)), FAULT);
  assert.throws(next(Uint8Array.of(0x1f)), FAULT);
  assert.equal(next(Uint8Array.of(0x9f))(), undefined);
});

test('protocols are multiplexed round-robin, and short messages share a frame', () => {
  const outbox = new EgressQueue();
  outbox.push(3, 'responder', new Uint8Array(2 * FRAME_PAYLOAD_BYTES + 5).fill(3));
  outbox.push(2, 'responder', Uint8Array.of(1));
  outbox.push(2, 'responder', Uint8Array.of(2, 3));
  assert.equal(outbox.waitingBytes(2, 'responder'), 3);
  const sent: [number, number][] = [];
  for (let frame = outbox.next(); frame; frame = outbox.next()) sent.push([frame.protocol, frame.payload.length]);
  assert.deepEqual(sent, [
    [3, FRAME_PAYLOAD_BYTES],
    [2, 3],
    [3, FRAME_PAYLOAD_BYTES],
    [3, 5],
  ]);
});
