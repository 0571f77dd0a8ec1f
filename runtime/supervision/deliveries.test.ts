import assert from 'node:assert/strict';
import { test } from 'node:test';
import { KIND, Tally } from '../messaging/tally.ts';
import { VirtualClock } from '../testing/virtual-clock.ts';
import { Deliveries } from './deliveries.ts';

const SHUTDOWN_MS: Record<string, number> = { a: 300, b: 50, c: 50 };

/** The time that a stop waits for one message that passes through these actors, each of which takes this long. */
async function settleMs(hops: readonly (readonly [string, number])[]): Promise<number> {
  const clock = new VirtualClock();
  const deliveries = new Deliveries({
    clock,
    shutdownMsOf: (name) => SHUTDOWN_MS[name] ?? 0,
    onLoss: () => assert.fail(),
  });
  const pass = (from: string, at: number): void => {
    if (at === hops.length) return;
    const [name, takesMs] = hops[at]!;
    const tally = new Tally(deliveries.open({ name: from, incarnation: 1 }, { name, incarnation: 1 })[0].sent);
    tally.accept(KIND.oneWay);
    clock.after(takesMs, () => {
      pass(name, at + 1);
      tally.finish(KIND.oneWay);
    });
  };
  pass('main', 0);
  const settled = deliveries.settle().then(() => clock.monotonicMs());
  await clock.advance(1_000, () => new Promise((resolve) => setImmediate(resolve)));
  return settled;
}

test("a stop follows a message through a pipeline, and one actor's long job uses none of the others' time", async () => {
  assert.equal(await settleMs(Object.entries({ a: 200, b: 40, c: 40 })), 280);
});

test('a stop does not follow an endless exchange', async () => {
  assert.ok((await settleMs(Array.from({ length: 100 }, (_, at) => [at % 2 ? 'b' : 'c', 10]))) <= 100);
});
