import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VirtualClock } from '../testing/virtual-clock.ts';
import { afterWallTime, watchClockSteps } from './wall-clock.ts';

const DAY_MS = 86_400_000;

test('a wall-clock time is not reported early after the clock is set back, however far away it is', async () => {
  for (const backMs of [0, DAY_MS, 100 * DAY_MS]) {
    const clock = new VirtualClock();
    const calls: number[] = [];
    afterWallTime(clock, 5_000, () => calls.push(clock.now()));
    const cancel = afterWallTime(clock, 6_000, assert.fail);
    clock.adjust(-backMs);
    await clock.advance(backMs + 5_500);
    cancel();
    assert.deepEqual([calls, clock.next()], [[5_000], undefined]);
  }
});

test('each step of the clock is reported once, and a small adjustment is not', async () => {
  const clock = new VirtualClock();
  const steps: number[] = [];
  const stop = watchClockSteps(clock, (stepMs) => steps.push(stepMs));
  for (const stepMs of [0, DAY_MS, 600, 600, -DAY_MS]) {
    clock.adjust(stepMs);
    await clock.advance(3_000);
  }
  stop();
  assert.deepEqual([steps, clock.next()], [[DAY_MS, -DAY_MS], undefined]);
});
