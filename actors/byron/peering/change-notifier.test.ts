// @own-process: it counts all promises.
import assert from 'node:assert/strict';
import { it } from 'node:test';
import { queryObjects } from 'node:v8';
import { VirtualClock } from '#runtime/testing/virtual-clock.ts';
import { ChangeNotifier } from './change-notifier.ts';

const TIMEOUT_MS = 1_000;

it('a change ends every wait, also one that begins later with the earlier count', async () => {
  const [changes, clock] = [new ChangeNotifier(), new VirtualClock()];
  const { count } = changes;
  const wait = () => [changes.after(count), changes.afterOrTimeout(count, clock, TIMEOUT_MS)];
  const early = wait();
  changes.notify();
  await Promise.all([...early, ...wait()]);
  assert.equal(changes.count, count + 1);
});

it('waits that time out retain nothing while there is no change', async () => {
  const [changes, clock] = [new ChangeNotifier(), new VirtualClock()];
  const waits = 1_000;
  const countPromises = () => queryObjects(Promise, { format: 'count' });
  const before = countPromises();
  for (let i = 0; i < waits; i++) {
    const waiting = changes.afterOrTimeout(changes.count, clock, TIMEOUT_MS);
    clock.step();
    await waiting;
  }
  const retained = countPromises() - before;
  assert.ok(retained < waits / 10, `${retained} promises are retained`);
  // This also keeps the notifier alive during the count.
  assert.equal(changes.count, 0);
});
