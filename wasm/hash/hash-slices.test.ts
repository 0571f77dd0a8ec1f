import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { test } from 'node:test';
import * as fc from '#runtime/testing/fast-check.ts';
import { toHex } from '../bytes.ts';
import { hashSlices, type SliceAlgorithm } from './hash-slices.ts';

const bytes = createHash('shake128', { outputLength: 4 << 20 })
  .digest()
  .subarray(3);

/** The lengths of the bytes before a slice, before its gap, and after its gap. */
type Shape = readonly [number, number, number];

function check(
  algorithm: SliceAlgorithm,
  shapes: readonly Shape[],
  gapBytes: number,
  prefix: number | undefined,
): void {
  const slices = { bytes, starts: new Uint32Array(shapes.length), ends: new Uint32Array(shapes.length) };
  let end = 0;
  const expected = shapes.map(([before, head, tail], index) => {
    const start = end + before;
    end = start + head + gapBytes + tail;
    [slices.starts[index], slices.ends[index]] = [start, end];
    const hash = createHash(algorithm).update(Uint8Array.from(prefix === undefined ? [] : [prefix]));
    return hash
      .update(bytes.subarray(start, start + head))
      .update(bytes.subarray(end - tail, end))
      .digest('hex');
  });
  const gapped = { ...slices, gaps: Uint32Array.from(shapes, ([, head]) => head), gapBytes };
  assert.equal(toHex(hashSlices(algorithm, gapBytes === 0 ? slices : gapped, prefix)), expected.join(''));
}

test('slices with any spacing, gap and prefix have the digests of their messages', async () => {
  const algorithm = fc.constantFrom<SliceAlgorithm>('sha256', 'sha3-256');
  const shapes = fc.array(fc.tuple(fc.nat(2), fc.nat(300), fc.nat(40)));
  const property = fc.property(algorithm, shapes, fc.constantFrom(0, 1, 102), fc.constantFrom(undefined, 0, 1), check);
  await fc.assert(property, { numRuns: 200 });
});

test('slices may be more and longer than the kernel takes at once', () => {
  for (const spacing of [0, 1]) {
    for (const length of [1, 255, 256]) check('sha256', new Array<Shape>(4_100).fill([spacing, length, 0]), 0, 1);
  }
  const long = [5, 600_000, 600_000, 1 << 20, 5].map((length): Shape => [1, length, 7]);
  check('sha3-256', long, 102, 0);
});
