import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Pacer } from './pacer.ts';

/** When events that are ready at these times happen. */
function paced(readyMs: number[]): number[] {
  const pacer = new Pacer(100, 3);
  return readyMs.map((one) => {
    const atMs = Math.max(one, pacer.dueMs);
    pacer.record(atMs);
    return atMs;
  });
}

test('after a pause, a burst passes at once, and later events keep the interval', () => {
  assert.deepEqual(paced([0, 0, 0, 0, 0]), [0, 0, 0, 100, 200]);
  assert.deepEqual(paced([0, 0, 0, 200, 200, 200]), [0, 0, 0, 200, 200, 300]);
});

test('events that did not wait leave no debt', () => {
  const pacer = new Pacer(100, 3);
  for (let event = 0; event < 50; event++) pacer.record(0);
  assert.equal(pacer.dueMs, 100);
});
