import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from '#runtime/testing/fast-check.ts';
import { CborReader } from './cbor-reader.ts';
import { blob, head, list, record, uint } from './cbor-writer.ts';

const MALFORMED = { code: 'BYRON_MALFORMED' };

test('integers of every size round-trip', () => {
  for (const value of [0n, 23n, 24n, 255n, 256n, 65_535n, 65_536n, 2n ** 32n - 1n, 2n ** 32n, 2n ** 64n - 1n]) {
    const reader = new CborReader(uint(value));
    assert.equal(reader.uint(), value);
    reader.end();
  }
  assert.deepEqual([...uint(1_000_000)], [0x1a, 0x00, 0x0f, 0x42, 0x40]);
  assert.throws(() => new CborReader(uint(2n ** 32n)).small(), MALFORMED);
});

test('a value truncated at any offset is malformed', () => {
  const value = record(uint(70_000), list(blob(new Uint8Array(30)), record()), head(5, 0));
  assert.deepEqual(new CborReader(value).value(), value);
  for (let length = 0; length < value.length; length++)
    assert.throws(() => new CborReader(value.subarray(0, length)).value(), MALFORMED);
});

test('arbitrary bytes yield a value or a coded error, with no infinite loop, deep recursion or large allocation', async () => {
  assert.throws(() => new CborReader(new Uint8Array(1_000_000).fill(0x81)).value(), MALFORMED);
  assert.throws(() => new CborReader(head(4, 2n ** 40n)).array(), MALFORMED);
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 60 }), (bytes) => {
      try {
        assert(new CborReader(bytes).value().length <= bytes.length);
      } catch (error) {
        assert.equal((error as { code?: string }).code, MALFORMED.code);
      }
    }),
    { seed: 16, numRuns: 2_000 },
  );
});
