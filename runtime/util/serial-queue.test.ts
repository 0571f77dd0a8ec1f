import assert from 'node:assert/strict';
import { it } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { SerialQueue } from './serial-queue.ts';

it('runs tasks one at a time, and continues after a failure', async () => {
  const queue = new SerialQueue();
  const events: string[] = [];
  const failure = queue.run(async () => {
    events.push(await setImmediate('first'));
    throw new Error('failed');
  });
  const success = queue.run(() => events.push('second'));
  await queue.settled();
  assert.deepEqual(events, ['first', 'second']);
  await assert.rejects(failure, /failed/);
  assert.equal(await success, 2);
});
