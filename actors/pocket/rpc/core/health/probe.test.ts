import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VirtualClock } from '#runtime/testing/virtual-clock.ts';
import { probe } from './probe.ts';

test('a response that is read just after a late timer counts, and silence does not', async () => {
  const timers: (() => void)[] = [];
  const clock = new VirtualClock();
  clock.after = (_delayMs, callback) => {
    timers.push(callback);
    return () => undefined;
  };
  const [answered, silent] = [probe(clock, 1_000, async () => 7), probe(clock, 1_000, () => new Promise(() => {}))];
  for (const fire of timers.splice(0)) fire();
  assert.deepEqual(await answered, { answer: 7 });
  for (const fire of timers.splice(0)) fire();
  assert.deepEqual(await silent, { code: 'DEADLINE_EXCEEDED' });
});
