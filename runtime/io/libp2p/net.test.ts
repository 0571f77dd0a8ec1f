import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { encodeFrame, FRAME_HEADER_BYTES, type Frame, FrameReader } from '../../formats/frame.ts';
import * as fc from '../../testing/fast-check.ts';
import { RateLimiter } from '../../util/rate-limiter.ts';

describe('frames', () => {
  const frame = fc.record({ kind: fc.integer({ min: 0, max: 255 }), payload: fc.uint8Array({ maxLength: 500 }) });

  it('are reassembled however the stream is split', async () => {
    const cuts = fc.array(fc.integer({ min: 1, max: 50 }), { minLength: 1, maxLength: 30 });
    await fc.assert(
      fc.property(fc.array(frame, { minLength: 1, maxLength: 8 }), cuts, (frames, lengths) => {
        const stream = Buffer.concat(frames.map(({ kind, payload }) => encodeFrame(kind, payload)));
        const reader = new FrameReader(500);
        const got: Frame[] = [];
        for (let at = 0, n = 0; at < stream.length; n++) {
          const length = lengths[n % lengths.length]!;
          reader.push(stream.subarray(at, at + length), (one) => got.push(one));
          at += length;
        }
        assert.equal(reader.partial, false);
        assert.deepEqual(
          got.map(({ kind, payload }) => [kind, ...payload]),
          frames.map(({ kind, payload }) => [kind, ...payload]),
        );
      }),
    );
  });

  it('are rejected by their declared length, before their bytes arrive', () => {
    const reader = new FrameReader(100);
    const header = encodeFrame(1, new Uint8Array(101)).subarray(0, FRAME_HEADER_BYTES);
    assert.throws(() => reader.push(header, () => assert.fail()), { code: 'FRAME_TOO_LARGE' });
    assert.throws(() => new FrameReader(100).push(new Uint8Array(5), () => assert.fail()), { code: 'FRAME_MALFORMED' });
  });

  it('can change the limit for later frames in the same chunk', () => {
    const reader = new FrameReader(10);
    const sizes: number[] = [];
    const piece = Buffer.concat([encodeFrame(1, new Uint8Array(10)), encodeFrame(2, new Uint8Array(50))]);
    reader.push(piece, ({ payload }) => {
      sizes.push(payload.length);
      reader.maxPayloadBytes = 50;
    });
    assert.deepEqual(sizes, [10, 50]);
  });
});

describe('rate limits', () => {
  it('allow no key more than its burst plus its rate over time', async () => {
    const takes = fc.array(fc.record({ waitMs: fc.nat(500), amount: fc.integer({ min: 1, max: 5 }) }), {
      maxLength: 100,
    });
    await fc.assert(
      fc.property(takes, (list) => {
        const limiter = new RateLimiter({ perSecond: 10, burst: 20 }, 4);
        let now = 0;
        let taken = 0;
        for (const { waitMs, amount } of list) {
          now += waitMs;
          if (limiter.take('peer', amount, now)) taken += amount;
          assert.ok(taken <= 20 + now / 100 + 1e-6);
        }
      }),
    );
  });

  it('evict the least active key when there are too many', () => {
    const limiter = new RateLimiter({ perSecond: 0, burst: 1 }, 2);
    assert.ok(limiter.take('a', 1, 0));
    assert.ok(!limiter.take('a', 1, 0));
    limiter.take('b', 1, 0);
    limiter.take('c', 1, 0);
    assert.ok(limiter.take('a', 1, 0));
  });
});
