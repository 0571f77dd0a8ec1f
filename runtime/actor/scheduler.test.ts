import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { createScheduler } from './scheduler.ts';

test('a chain of tasks cannot keep the event loop from turning', async () => {
  const schedule = createScheduler();
  await sleep(20);
  let tasks = 0;
  let hasTurned = false;
  setImmediate(() => {
    hasTurned = true;
  });
  await new Promise<void>((resolve) => {
    const task = (): void => (hasTurned || ++tasks === 1_000 ? resolve() : schedule(task));
    schedule(task);
  });
  assert.ok(tasks <= 8, `${tasks} tasks`);
});
