import assert from 'node:assert/strict';
import { test } from 'node:test';
import { earliestTimeMs, estimateTimeMs, formatEstimate, measurePace, paceHeights } from './height-dates.ts';

const DAY_MS = 86_400_000;

test('the pace is the usual one of an idle or a busy chain, despite an outage and a burst', () => {
  for (const usualMs of [500, 1_000, 60_000]) {
    const timeOf = (height: number): number => Math.min(height, 900) * usualMs + (height > 300 ? DAY_MS : 0);
    const pace = measurePace(paceHeights(1_000).map((height) => ({ height, timeMs: timeOf(height) })));
    assert.equal(estimateTimeMs(1_100n, pace, pace.timeMs), pace.timeMs + 100 * usualMs);
  }
});

test('a young, pruned or stopped chain has an estimate, and a past or absurd height has none', () => {
  assert.deepEqual([paceHeights(0), paceHeights(2), paceHeights(50, 49)], [[0], [2, 1], [50, 49]]);
  const pace = measurePace([0, 1].map((height) => ({ height, timeMs: height * DAY_MS })));
  assert.equal(formatEstimate(estimateTimeMs(62, pace, 2 * DAY_MS)!), 'about 1970-01-03 00:01 UTC');
  for (const height of [1n, 2n ** 63n]) assert.equal(estimateTimeMs(height, pace, 0), null);
});

test('a distant estimate is less precise, and the earliest time ignores the usual pace', () => {
  assert.deepEqual(
    [0.01, 0.4, 5.4].map((days) => formatEstimate(days * DAY_MS, 0)),
    ['about 1970-01-01 00:14 UTC', 'about 1970-01-01 10:00 UTC', 'about 1970-01-06'],
  );
  const idle = { height: 10, timeMs: DAY_MS, intervalMs: 1_000 };
  assert.deepEqual([earliestTimeMs(518_410, idle, 500), earliestTimeMs(10, idle, 500)], [4 * DAY_MS - 1_500, null]);
  assert.equal(earliestTimeMs(12, idle, 500), idle.timeMs, 'an idle chain makes three blocks at once');
});
