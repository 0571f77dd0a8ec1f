import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from '#runtime/testing/fast-check.ts';
import { ExpiringHashSet } from './expiring-hash-set.ts';

/** Hashes that differ in a few bits, which is the worst case for a weak fingerprint. */
function numbered(first: number, count: number): Buffer {
  const hashes = Buffer.alloc(32 * count);
  for (let index = 0; index < count; index++) hashes.writeUInt32BE(first + index, 32 * index);
  return hashes;
}

test('it agrees with a map while hashes are added, expire and are added again', async () => {
  const life = fc.oneof({ arbitrary: fc.nat(5), weight: 8 }, fc.constantFrom(2 ** 32, Number.POSITIVE_INFINITY));
  const blocks = fc.array(fc.tuple(fc.nat(300), fc.nat(100), life, fc.nat(2)), { maxLength: 40, size: 'max' });
  const all = numbered(0, 400);
  await fc.assert(
    fc.property(fc.constantFrom(1, 4, 256), fc.constantFrom(1, 2 ** 31 - 99), blocks, (shards, start, list) => {
      const set = new ExpiringHashSet(shards);
      const model = new Array<number>(400).fill(0);
      for (const [index, [first, count, lasts, ahead]] of list.entries()) {
        const height = start + index;
        set.advance(height);
        set.add(numbered(first, count), height + lasts);
        for (let key = first; key < first + count; key++) model[key] = Math.max(model[key]!, height + lasts);
        const at = height + ahead;
        assert.deepEqual(
          set.findAll(all, at),
          [...model.keys()].filter((key) => model[key]! >= at),
        );
      }
    }),
    { numRuns: 40 },
  );
});

test('every bit of a hash counts', () => {
  const set = new ExpiringHashSet(1);
  const member = new Uint8Array(32);
  set.add(member, 1);
  assert.deepEqual(set.findAll(member, 0), [0]);
  for (let bit = 0; bit < 256; bit++) assert.deepEqual(set.findAll(member.with(bit >> 3, 1 << (bit & 7)), 0), []);
});

test('its memory grows in small steps, is bounded under steady load, and is freed afterwards', () => {
  const [shards, blocks, size] = [64, 200, 250];
  const set = new ExpiringHashSet(shards);
  for (let height = 1; height <= 4 * blocks + shards; height++) {
    const before = set.bytes;
    set.advance(height);
    if (height <= 3 * blocks) set.add(numbered(height * size, size), height + blocks - 1);
    if (height > blocks / 2) assert.ok(set.bytes < 1.2 * before);
    assert.ok(set.bytes < 30 * blocks * size);
  }
  assert.ok(set.bytes < 500 * shards);
});
