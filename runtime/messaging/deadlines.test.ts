import assert from 'node:assert/strict';
import { test } from 'node:test';
import { systemClock } from '../clock.ts';
import { Deadlines } from './deadlines.ts';

test('requests expire in the order of their deadlines, unless they were taken', async () => {
  const expired: number[] = [];
  const startMs = systemClock.monotonicMs();
  await new Promise<void>((resolve) => {
    const deadlines = new Deadlines<{ id: number; deadlineMs: number }>(systemClock, ({ id }) => {
      if (expired.push(id) === 2) resolve();
    });
    for (const [id, delayMs] of [10, 5, 40].entries()) deadlines.add(id, { id, deadlineMs: startMs + delayMs });
    assert.equal(deadlines.take(1)?.id, 1);
  });
  assert.deepEqual(expired, [0, 2]);
});
