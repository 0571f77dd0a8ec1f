import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VirtualClock } from '#runtime/testing/virtual-clock.ts';
import { cached } from '../../core/cached.ts';
import { keepBatchedMs } from './keep-times.ts';

test('callers cannot multiply the work for a slow summary, even if it fails', async () => {
  for (const [tookMs, fails, share] of [
    [3_000, false, 0.02],
    [3_000, true, 0.1],
    [30_000, true, 0.1],
  ] as const) {
    const clock = new VirtualClock();
    let workMs = 0;
    const ask = cached(clock, keepBatchedMs, async () => {
      workMs += tookMs;
      clock.moveTo(clock.monotonicMs() + tookMs);
      if (fails) throw new Error('timeout');
    });
    for (let second = 0; second < 600; second++) {
      await Promise.allSettled([ask(), ask(), ask()]);
      clock.moveTo(clock.monotonicMs() + 1_000);
    }
    assert.ok(workMs > tookMs && workMs <= tookMs + share * clock.monotonicMs(), `${workMs} ms`);
  }
});
