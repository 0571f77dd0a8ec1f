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
