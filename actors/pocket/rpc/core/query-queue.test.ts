import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { VirtualClock } from '#runtime/testing/virtual-clock.ts';
import { QueryQueue } from './query-queue.ts';

function createQueue(connections: number) {
  const clock = new VirtualClock();
  const queue = new QueryQueue({ connections, maxQueries: 8, maxWaitMs: 1_000, clock });
  const log = { started: '', refused: '' };
  const running: (() => void)[] = [];
  const query = (name: string) => () => {
    log.started += name;
    return new Promise<void>((resolve) => running.push(resolve));
  };
  return {
    clock,
    log,
    /** Each letter is the name of a query. */
    async send(names: string) {
      for (const name of names)
        queue.admit(name, () => queue.run(name, query(name))).catch(() => (log.refused += name));
      await setImmediate();
    },
    async finishOldest(count: number) {
      for (let done = 0; done < count; done++) await setImmediate(running.shift()!());
    },
  };
}

test('a flood of one query leaves a connection, and places in the queue, to the others', async () => {
  const { log, send } = createQueue(4);
  await send('aaaaaaaaa');
  assert.deepEqual(log, { started: 'aaa', refused: 'a' });
  await send('bc');
  assert.deepEqual(log, { started: 'aaab', refused: 'aaa' });
});

test('two slow kinds leave a connection too', async () => {
  const { log, send, finishOldest } = createQueue(4);
  await send('aaaabbbb');
  await finishOldest(1);
  await send('c');
  assert.equal(log.started, 'aaabc');
});

test('kinds take turns on one connection', async () => {
  const { log, send, finishOldest } = createQueue(1);
  await send('aaaabbc');
  await finishOldest(7);
  assert.deepEqual(log, { started: 'abcabaa', refused: '' });
});

test('a wait ends at its limit, and frees its place', async () => {
  const { clock, log, send, finishOldest } = createQueue(1);
  await send('abbbbbbb');
  await clock.advance(1_000);
  await finishOldest(1);
  await send('cccccccc');
  assert.deepEqual(log, { started: 'ac', refused: 'bbbbbbb' });
});
