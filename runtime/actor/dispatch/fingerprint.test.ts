import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from '../../testing/fast-check.ts';
import { fingerprint, isSample } from './fingerprint.ts';

const body = fc.record({
  height: fc.bigInt({ min: 0n, max: 2n ** 90n }),
  round: fc
    .double({ noNaN: true, min: 0, max: 1_000_000, noDefaultInfinity: true })
    .map((one) => Math.round(one * 1_024) / 1_024),
  hash: fc.uint8Array({ maxLength: 16 }),
  text: fc.string(),
  list: fc.array(fc.uint8Array({ maxLength: 16 }), { maxLength: 10 }),
});

test('equal content has the same fingerprint, whatever holds the bytes', async () => {
  await fc.assert(
    fc.property(body, (one) => {
      const copy = { ...one, hash: Buffer.from(one.hash), list: one.list.map((bytes) => Buffer.from(bytes)) };
      const name = fingerprint(1, one, false);
      assert.equal(fingerprint(1, copy, false), name);
      assert.ok(Number.isSafeInteger(name) && name >= 0);
    }),
  );
});

test('different content has a different fingerprint', async () => {
  const names = new Map<number, string>();
  await fc.assert(
    fc.property(body, (one) => {
      const text = JSON.stringify(one, (_key, value) => (typeof value === 'bigint' ? `${value}n` : value));
      const name = fingerprint(1, one, false);
      assert.equal(names.get(name) ?? text, text);
      names.set(name, text);
    }),
    { numRuns: 2_000 },
  );
});

test('a change anywhere changes every fingerprint that is not marked as a sample', async () => {
  const holders = [
    (b) => b,
    (b) => Buffer.from(b).toString('hex'),
    (b) => [...b],
    (b) => new Map(b.entries()),
  ] satisfies ((b: Uint8Array) => unknown)[];
  const bytes = fc.uint8Array({ minLength: 1, maxLength: 80, size: 'max' });
  await fc.assert(
    fc.property(bytes, fc.nat(), fc.constantFrom(...holders), (one, position, hold) => {
      const other = one.map((byte, at) => (at === position % one.length ? byte ^ 1 : byte));
      const [sampled, whole] = [false, true].map((isWhole) => fingerprint(1, { value: hold(one) }, isWhole));
      assert.ok(isSample(sampled!) || sampled === whole);
      assert.ok(!isSample(whole!));
      assert.notEqual(fingerprint(1, { value: hold(other) }, true), whole);
      assert.notEqual(fingerprint(2, { value: hold(one) }, true), whole);
    }),
    { numRuns: 500, seed: 1 },
  );
});

test('large content is sampled: both ends count, and the length', () => {
  const block = new Uint8Array(4 << 20);
  const name = fingerprint(1, { block }, false);
  for (const change of [0, 7, block.length - 1]) {
    const other = block.slice();
    other[change] = 1;
    assert.notEqual(fingerprint(1, { block: other }, false), name);
  }
  assert.notEqual(fingerprint(1, { block: block.subarray(1) }, false), name);
});
