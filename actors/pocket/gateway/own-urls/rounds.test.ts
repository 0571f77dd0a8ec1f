import assert from 'node:assert/strict';
import { test } from 'node:test';
import { sleep } from '#runtime/clock.ts';
import { VirtualClock } from '#runtime/testing/virtual-clock.ts';
import { Rounds } from './rounds.ts';

test('rounds repeat, and requests share one that begins after them, but never too soon', async () => {
  const clock = new VirtualClock();
  const [begun, served]: [number[], number[]] = [[], []];
  const run = () => sleep(clock, begun.push(clock.monotonicMs()) === 1 ? 100 : 10);
  const rounds = new Rounds({ clock, run, intervalMs: () => 1_000, minIntervalMs: 250 });
  for (const atMs of [0, 50, 60, 200])
    clock.after(atMs, () => rounds.request().then(() => served.push(clock.monotonicMs())));
  clock.after(2_500, () => rounds.stop());
  await clock.advance(5_000, () => new Promise((resolve) => setImmediate(resolve)));
  assert.deepEqual(
    [begun, served],
    [
      [0, 250, 1_250, 2_250],
      [100, 260, 260, 260],
    ],
  );
});
