import assert from 'node:assert/strict';
import { test } from 'node:test';
import { blockShare, MIN_BUDGET_BYTES, nextBudget, nextSharedBudget } from './link-budget.ts';

const MB = 1_000_000;
const after = (budget: number | null, bytes: number, tookMs: number | null, latencyMs = 0) =>
  nextBudget(budget, { bytes, tookMs, latencyMs }, 2_000);

test('a slow block lowers the budget to what takes half a round, and a failed one halves it', () => {
  assert.equal(after(null, 3 * MB, 1_500), 2 * MB);
  assert.equal(after(4 * MB, 3 * MB, null), 1.5 * MB);
  assert.equal(after(null, 300_000, 60_000), MIN_BUDGET_BYTES);
});

test('blocks shrink from the third round on, and with distant validators from the second', () => {
  const shares = (hasDistant: boolean) => [0, 1, 2, 3, 1_000].map((round) => blockShare(round, hasDistant));
  assert.deepEqual(shares(false), [1, 1, 1 / 4, 1 / 16, 0]);
  assert.deepEqual(shares(true), [1, 1 / 4, 1 / 16, 1 / 64, 0]);
});

test('a fast block at most doubles the budget, and never lowers it', () => {
  assert.equal(after(MB, MB, 0), 2 * MB);
  assert.equal(after(MB, 500_000, 900), MB);
  assert.equal(after(null, MB, 900), null);
});

test('a small block changes nothing, even if its round fails', () => {
  assert.equal(after(null, 10_000, null), null);
  assert.equal(after(MB, 10_000, 5_000), MB);
});

test("a block that was late only by TCP's slow start keeps the budget", () => {
  assert.equal(after(MB, 250_000, 1_400, 150), MB);
  assert.equal(after(MB, 250_000, 1_400, 20), MIN_BUDGET_BYTES);
});

test('one leader can at most halve the shared budget, and raises it only with a large block', () => {
  const shared = (bytes: number, tookMs: number | null) =>
    nextSharedBudget(2 * MB, { bytes, tookMs, latencyMs: 0 }, 2_000);
  assert.deepEqual([shared(200_000, null), shared(8 * MB, null), shared(2 * MB, 1_900)], [MB, 2 * MB, 2 * MB]);
  assert.deepEqual([shared(200_000, 1), shared(1.5 * MB, 100)], [2 * MB, 3 * MB]);
});
