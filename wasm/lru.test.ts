import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from '#runtime/testing/fast-check.ts';
import { LruMap } from './lru.ts';

test('recently used entries keep their latest values, and the size never exceeds twice the capacity', async () => {
  const use = fc.tuple(fc.integer({ min: 0, max: 30 }), fc.option(fc.integer()));
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 6 }), fc.array(use, { maxLength: 200 }), (capacity, uses) => {
      const cache = new LruMap<number, number>(capacity);
      /** Every entry that was ever set, with the most recently used last. */
      const model = new Map<number, number>();
      for (const [key, value] of uses) {
        const recent = [...model].slice(-capacity);
        if (value === null) {
          const found = cache.get(key);
          if (found !== undefined || recent.some(([one]) => one === key)) assert.equal(found, model.get(key));
          if (found === undefined) continue;
        } else {
          cache.set(key, value);
        }
        const latest = value ?? model.get(key)!;
        model.delete(key);
        model.set(key, latest);
      }
      const held = [...model.keys()].filter((key) => cache.get(key) !== undefined);
      assert.ok(held.length <= 2 * capacity);
    }),
  );
});
