import assert from 'node:assert/strict';
import { getEventListeners } from 'node:events';
import { test } from 'node:test';
import { Deadline, sleep, untilAborted } from './abort.ts';
import { Slots } from './slots.ts';

test('calls that share a signal add one listener, which ends them all and is then removed', async () => {
  const controller = new AbortController();
  const { signal } = controller;
  const slots = new Slots(0, 1_000);
  const deadline = new Deadline(signal);
  const calls = Array.from({ length: 20 }, () => [sleep(60_000, signal), slots.run(async () => {}, signal)]).flat();
  assert.equal(await untilAborted(Promise.resolve(7), signal), 7);
  assert.equal(getEventListeners(signal, 'abort').length, 1);
  controller.abort();
  await Promise.all(calls.map((call) => assert.rejects(call, { code: 'ABORTED' })));
  assert.equal(deadline.signal.reason.code, 'ABORTED');
  deadline.release();
  assert.equal(getEventListeners(signal, 'abort').length, 0);
});

test('waiters get a slot in their order, also after aborts and after the line was empty', async () => {
  const slots = new Slots(1, 1_000);
  for (let round = 0; round < 2; round++) {
    const controller = new AbortController();
    const served: number[] = [];
    const calls = [0, 1, 2, 3, 4].map((id) =>
      slots.run(async () => served.push(id), id % 2 ? controller.signal : undefined),
    );
    controller.abort();
    await Promise.allSettled(calls);
    assert.deepEqual(served, [0, 2, 4]);
  }
});
