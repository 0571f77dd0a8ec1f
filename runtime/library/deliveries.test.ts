import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as nextTimer } from 'node:timers/promises';
import { VirtualClock } from '../testing/virtual-clock.ts';
import { createBell, ring } from './calls/bell.ts';
import { KIND, Tally } from './calls/tally.ts';
import { Deliveries } from './deliveries.ts';

const SHUTDOWN_MS: Record<string, number> = { a: 300, b: 50, c: 50 };

/** How a stop ends, and when, for messages that pass through these actors, each of which takes this long for one. */
async function settle(hops: readonly (readonly [string, number])[], count = 1): Promise<[boolean, number]> {
  const [clock, bell] = [new VirtualClock(), createBell()];
  const shutdownMsOf = (name: string): number => SHUTDOWN_MS[name]!;
  const options = {
    clock,
    bell,
    shutdownMsOf,
    patienceMsOf: shutdownMsOf,
    listBacklogged: () => [],
    keepsBacklog: () => false,
    isPaused: () => false,
  };
  const deliveries = new Deliveries({ ...options, onLoss: () => assert.fail() });
  const pass = (from: string, at: number, delayMs = 0): void => {
    if (at === hops.length) return;
    const [name, takesMs] = hops[at]!;
    const tally = new Tally(deliveries.open({ name: from, incarnation: 1 }, { name, incarnation: 1 })[0]);
    tally.accept(KIND.oneWay);
    clock.after(delayMs + takesMs, () => {
      pass(name, at + 1);
      tally.finish(KIND.oneWay);
      ring(bell);
    });
  };
  for (let sent = 0; sent < count; sent++) pass('main', 0, sent * hops[0]![1]);
  let outcome: [boolean, number] | undefined;
  void deliveries.settle().then((isComplete) => (outcome = [isComplete, clock.monotonicMs()]));
  for (await nextTimer(); outcome === undefined; await nextTimer()) clock.step();
  return outcome;
}

test("a stop follows a message through a pipeline, and one actor's long job uses none of the others' time", async () => {
  assert.deepEqual(await settle(Object.entries({ a: 200, b: 40, c: 40 })), [true, 280]);
});

test('a stop waits for as long as messages finish, and for shutdownMs if none does', async () => {
  assert.deepEqual(await settle([['b', 40]], 10), [true, 400]);
  assert.deepEqual(await settle([['b', 60]], 10), [true, 50]);
});

test('a stop does not follow an endless exchange', async () => {
  assert.deepEqual(await settle(Array.from({ length: 100 }, (_, at) => [at % 2 ? 'b' : 'c', 10])), [false, 70]);
});
