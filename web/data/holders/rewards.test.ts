import assert from 'node:assert/strict';
import { test } from 'node:test';
import { addEarlierRewards, dailyRate, REWARD_REQUESTS } from './rewards.ts';

test('earlier rewards are added up to genesis, the first stored block or the limit of requests', async () => {
  for (const [tip, first, after, hasMore] of [
    [95, 0, 0, false],
    [95, 42, 42, false],
    [5_000, 0, 4_990 - 10 * REWARD_REQUESTS, true],
  ] as const) {
    const between = (from: number, to: number) => ({
      amount: String(BigInt(to - from) * 3n ** 40n),
      after_height: from,
      after_time_ms: from,
    });
    const read = async (height: number) => between(Math.max(first, height - 10), height);
    const sums = [await read(tip)];
    assert.equal(await addEarlierRewards(sums[0]!, read, (sum) => sums.push(sum)), hasMore);
    assert.deepEqual(sums.at(-1), between(after, tip));
  }
});

test('a sum that covers only the last hours has a daily rate', () => {
  const sum = { amount: '1010000', after_height: 9, after_time_ms: 0 };
  assert.equal(dailyRate(sum, 7_200_000), 12_000_000n);
  assert.equal(dailyRate(sum, 1_000), null);
  assert.equal(dailyRate({ ...sum, after_height: 0 }, 7_200_000), null);
});
