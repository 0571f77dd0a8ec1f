import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { sleep } from '#runtime/clock.ts';
import { VirtualClock } from '#runtime/testing/virtual-clock.ts';
import { SpareTime } from './spare-time.ts';

test('tasks get a tenth of the time, even if they fail, and one slow task pauses the queue only briefly', async () => {
  const clock = new VirtualClock();
  const spare = new SpareTime(clock, async () => undefined);
  const startsMs: number[] = [];
  const results = [2, 10, 500, 1].map((durationMs) =>
    spare.run(10_000, async () => {
      startsMs.push(clock.monotonicMs());
      await sleep(clock, durationMs);
      throw new Error('failed');
    }),
  );
  await Promise.all([...results.map((one) => assert.rejects(one, /failed/)), clock.advance(2_000, setImmediate)]);
  assert.deepEqual(startsMs, [0, 20, 120, 870]);
});

test('a task waits for the block in progress, and is dropped if its deadline has passed by then', async () => {
  const clock = new VirtualClock();
  const block = sleep(clock, 300);
  const spare = new SpareTime(clock, () => block);
  const late = assert.rejects(spare.run(200, assert.fail), { code: 'DEADLINE_EXCEEDED' });
  const startMs = spare.run(400, async () => clock.monotonicMs());
  await Promise.all([late, clock.advance(400, setImmediate)]);
  assert.equal(await startMs, 300);
});
