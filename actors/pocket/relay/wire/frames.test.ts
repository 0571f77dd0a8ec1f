import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MAX_RELAYS } from '#chain/relays/relay.ts';
import { toErrorRecord } from '#runtime/errors.ts';
import * as fc from '#runtime/testing/fast-check.ts';
import {
  decodeAnswers,
  decodeFrame,
  encodeAnswersFrame,
  encodeFrame,
  FORM,
  FRAME,
  MAX_FRAME_BYTES,
  MAX_INLINE_BYTES,
  PART_BYTES,
} from './frames.ts';
import { decodeStreamEnd, encodeStreamEnd, StreamIntervals } from './stream-intervals.ts';

const bytesOf = (length: number) => fc.uint8Array({ minLength: length, maxLength: length });
const id = fc.integer({ min: 0, max: 2 ** 48 - 1 });
const common = { id, code: fc.nat(255), requestHash: bytesOf(32) };
const answer = fc.oneof(
  fc
    .record({ ...common, form: fc.constantFrom(FORM.INLINE, FORM.STREAM), data: fc.uint8Array({ maxLength: 50 }) })
    .map((one) => ({ ...one, length: one.data.length })),
  fc
    .record({ ...common, length: fc.integer({ min: PART_BYTES + 1, max: 2 ** 32 - 1 }), data: bytesOf(32) })
    .map((one) => ({ ...one, form: FORM.PARTS })),
);
const signedAnswers = fc
  .record({ signature: bytesOf(64), answers: fc.array(answer, { minLength: 1, maxLength: 5 }) })
  .map((one) => ({ ...one }));

test('a frame decodes to what was encoded', async () => {
  const [type, value] = [fc.constantFrom(...Object.values(FRAME)), fc.integer({ min: 0, max: 2 ** 32 - 1 })];
  await fc.assert(
    fc.property(fc.record({ type, id, value, data: fc.uint8Array() }), (frame) => {
      const bytes = encodeFrame(frame.type, frame.id, frame.value, frame.data);
      assert.deepEqual(decodeFrame(new Uint8Array(bytes)), { ...frame });
    }),
  );
  await fc.assert(
    fc.property(signedAnswers, (signed) => {
      assert.deepEqual(decodeAnswers(decodeFrame(new Uint8Array(encodeAnswersFrame(signed)))), signed);
    }),
  );
});

test('a damaged frame is rejected with a code, or is the only encoding of what it decodes to', async () => {
  const damage = fc.record({ at: fc.nat(), byte: fc.nat(255), cut: fc.oneof(fc.constant(0), fc.nat(80)) });
  await fc.assert(
    fc.property(signedAnswers, damage, fc.uint8Array({ maxLength: 2 }), (signed, { at, byte, cut }, tail) => {
      const whole = encodeAnswersFrame(signed);
      whole[at % whole.length] = byte;
      const bytes = Buffer.concat([whole.subarray(0, whole.length - cut), tail]);
      let again: Uint8Array;
      try {
        again = encodeAnswersFrame(decodeAnswers(decodeFrame(bytes)));
      } catch (error) {
        return assert.equal(toErrorRecord(error).code, 'RELAY_MALFORMED');
      }
      // The type and the ID of the frame are not part of the answers.
      assert.deepEqual(again.subarray(7), bytes.subarray(7));
    }),
    { numRuns: 1_000 },
  );
});

test('frames of an unknown type or an invalid length are rejected', () => {
  const tooLong = encodeFrame(FRAME.PART, 1, 0, new Uint8Array(MAX_FRAME_BYTES));
  for (const bytes of [
    new Uint8Array(),
    encodeFrame(FRAME.PART, 1).subarray(0, 10),
    encodeFrame(0, 1),
    encodeFrame(11, 1),
    tooLong,
  ])
    assert.throws(() => decodeFrame(bytes), { code: 'RELAY_MALFORMED' });
});

test('the fullest group of answers fits into one frame', () => {
  const answers = Array.from({ length: MAX_RELAYS }, (_, i) => {
    const length = Math.floor((MAX_INLINE_BYTES + i) / MAX_RELAYS);
    return { id: i, code: 0, form: FORM.INLINE, requestHash: new Uint8Array(32), length, data: new Uint8Array(length) };
  });
  assert.equal(encodeAnswersFrame({ signature: new Uint8Array(64), answers }).length, MAX_FRAME_BYTES);
});

test('the seal of a stream covers its data, its message boundaries and its end', async () => {
  const parts = fc.array(fc.tuple(fc.nat(3), fc.uint8Array({ maxLength: 2, max: 1 })), { maxLength: 3 });
  const stream = fc.tuple(parts, fc.nat(1));
  const resultOf = ([list, end]: [[number, Uint8Array][], number]): string => {
    const intervals = new StreamIntervals(new Uint8Array(32));
    for (const [flags, data] of list) intervals.addPart(flags, data);
    return String(intervals.end(end));
  };
  await fc.assert(
    fc.property(stream, stream, (a, b) => {
      assert.equal(resultOf(a) === resultOf(b), JSON.stringify(a) === JSON.stringify(b));
    }),
    { numRuns: 500 },
  );
  const end = { reason: 'RELAY_BACKEND_CLOSED', closeCode: 4_321 } as const;
  assert.deepEqual(decodeStreamEnd(encodeStreamEnd(end)), end);
  assert.deepEqual(decodeStreamEnd(2 ** 32 - 2 ** 16), { reason: 'RELAY_REFUSED' });
});
