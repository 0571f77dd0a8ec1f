import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from '#runtime/testing/fast-check.ts';
import { highestRateSum, nextRate, PRECISION, type Trial } from './search.ts';

test('a search ends just below the capacity or at its ceiling, within the stated cost', async () => {
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 31_999 }), fc.integer({ min: 1, max: 100_000 }), (capacity, ceiling) => {
      const trials: Trial[] = [];
      for (let rate = nextRate([], ceiling); rate !== null; rate = nextRate(trials, ceiling)) {
        assert.ok(rate >= 1 && rate <= ceiling && !trials.some((one) => one.rate === rate));
        trials.push({ rate, holds: rate <= capacity });
      }
      const found = Math.max(...trials.filter(({ holds }) => holds).map(({ rate }) => rate));
      assert.ok(found * PRECISION >= Math.min(capacity, ceiling), `${found}`);
      assert.ok(trials.reduce((sum, { rate }) => sum + rate, 0) <= highestRateSum(ceiling));
    }),
    { seed: 1, numRuns: 300 },
  );
});
