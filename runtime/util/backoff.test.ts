import assert from 'node:assert/strict';
import { it } from 'node:test';
import { backoffMs, exponentialDelayMs } from './backoff.ts';

it('doubles a delay up to its cap', () => {
  const delaysMs = [0, 1, 2, 3, 5_000].map((retries) => exponentialDelayMs(retries, 100, 500));
  assert.deepEqual(delaysMs, [100, 200, 400, 500, 500]);
  assert.equal(exponentialDelayMs(5_000, 0, 500), 0);
});

it('randomizes half of a backoff', () => {
  assert.deepEqual([backoffMs(0, 0), backoffMs(0, 1), backoffMs(99, 0), backoffMs(99, 1)], [125, 250, 7_500, 15_000]);
});
