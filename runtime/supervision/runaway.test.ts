import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RunawayDetector } from './runaway.ts';

const MB = 2 ** 20;

/**
 * Runs a check for each size of the process, and returns the suspects with their growth. A thread answers a probe
 * before the next check, unless it is blocked by then.
 * @param blockedFrom the first check at which each thread is blocked
 */
function suspects(sizesMb: number[], blockedFrom: Record<string, number>): (string | null)[] {
  const detector = new RunawayDetector<{ name: string }>();
  const threads = new Map(Object.keys(blockedFrom).map((name) => [{ name }, { beats: 1, beatMs: 0 }]));
  return sizesMb.map((sizeMb, check) => {
    const { probe, suspect } = detector.check(threads, sizeMb * MB);
    for (const thread of probe) {
      if (check < blockedFrom[thread.name]!)
        threads.set(thread, { beats: threads.get(thread)!.beats + 1, beatMs: check });
    }
    return suspect && `${suspect.thread.name} ${suspect.grownBytes / MB}`;
  });
}

test('threads that respond are never suspected, however suddenly the process grows', () => {
  assert.deepEqual(suspects([100, 5_000, 9_000, 20_000], { a: Infinity, b: Infinity }), [null, null, null, null]);
});

test('a blocked thread is not suspected while the process keeps its size', () => {
  assert.deepEqual(suspects([100, 110, 120, 90], { a: 0 }), [null, null, null, null]);
});

test('growth is put down to the thread that has been blocked longest', () => {
  const found = suspects([100, 200, 300, 400, 500, 600], { idle: Infinity, late: 3, runaway: 0 });
  assert.deepEqual(found, [null, null, 'runaway 200', 'runaway 300', 'runaway 400', 'runaway 500']);
});
