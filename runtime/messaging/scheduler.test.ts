import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { ThreadScheduler } from './scheduler.ts';

const ENTRIES: Record<string, (scheduler: ThreadScheduler, task: () => void) => void> = {
  'a callback': (scheduler, task) => scheduler.schedule(task),
  'a frame': (scheduler, task) => scheduler.receive(() => scheduler.schedule(task), null),
};

for (const [name, begin] of Object.entries(ENTRIES)) {
  test(`a chain of tasks that begins in ${name} cannot keep the event loop from turning`, async () => {
    const scheduler = new ThreadScheduler();
    let tasks = 0;
    let hasTurned = false;
    setImmediate(() => {
      hasTurned = true;
    });
    await new Promise<void>((resolve) => {
      const task = (): void => (hasTurned || ++tasks === 1_000 ? resolve() : scheduler.schedule(task));
      begin(scheduler, task);
    });
    assert.ok(tasks <= 16, `${tasks} tasks`);
  });
}

test('the caller that a reply resumes runs before the next message, and otherwise that runs at once', async () => {
  const scheduler = new ThreadScheduler();
  const order: string[] = [];
  scheduler.receive(() => scheduler.schedule(() => order.push('first message')), null);
  order.push('end of the callback');
  scheduler.receive(() => {
    scheduler.resumed();
    void Promise.resolve()
      .then()
      .then(() => order.push('caller'));
    scheduler.schedule(() => order.push('second message'));
  }, null);
  await nextTurn();
  assert.deepEqual(order, ['first message', 'end of the callback', 'caller', 'second message']);
});

test('a task in a hurry runs at once, unless it would overtake another', async () => {
  const scheduler = new ThreadScheduler();
  const order: number[] = [];
  scheduler.hurry(() => order.push(1));
  order.push(2);
  scheduler.schedule(() => order.push(3));
  scheduler.hurry(() => order.push(4));
  await nextTurn();
  assert.deepEqual(order, [1, 2, 3, 4]);
});
