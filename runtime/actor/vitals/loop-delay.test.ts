import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { LoopDelay } from './loop-delay.ts';

test('only a thread whose heartbeat was late takes additional samples', async () => {
  const [healthy, late] = [new LoopDelay(), new LoopDelay()];
  healthy.record(1);
  late.record(600);
  const maxSeconds = () => [healthy, late].map((delay) => delay.takePercentiles([100])[0]!);
  assert.deepEqual(
    maxSeconds().map((seconds) => seconds.toFixed(3)),
    ['0.001', '0.600'],
  );
  await sleep(300);
  assert.deepEqual(maxSeconds().map(Boolean), [false, true]);
});

test('percentiles cover the latest samples', () => {
  const delay = new LoopDelay();
  for (let lateMs = 50; lateMs > 0; lateMs--) delay.record(lateMs);
  assert.deepEqual(delay.takePercentiles([50, 99, 100]), [0.025, 0.05, 0.05]);
  delay.record(50);
  for (let count = 0; count < 10_000; count++) delay.record(1);
  assert.deepEqual(delay.takePercentiles([100]), [0.001]);
});
