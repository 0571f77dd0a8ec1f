import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from '#runtime/testing/fast-check.ts';
import { VirtualClock } from '#runtime/testing/virtual-clock.ts';
import { CommitWatch, OVERDUE_BLOCKS, type WaitEnd, type Watched } from './commit-watch.ts';

const BLOCK_MS = 500;
const wallet = fc.record({
  // Never at the moment of a block.
  startMs: fc.nat(1_500).map((half) => 2 * half + 1),
  waitMs: fc.nat(4_000),
  hangUpMs: fc.nat(12_000),
  height: fc.integer({ min: 1, max: 20 }),
});

test('each wait ends once and in time: by its commit, its deadline, a hang-up or too many blocks', async () => {
  const property = fc.property(fc.array(wallet), (wallets) => {
    const clock = new VirtualClock(0);
    let tip = 0;
    const watch = new CommitWatch<Watched & { ends: [WaitEnd, number][] }>(
      clock,
      { has: ([height]) => height! <= tip },
      ({ ends }, end) => ends.push([end, clock.now()]),
    );
    for (let block = 1; block <= 20; block++) clock.after(block * BLOCK_MS, () => watch.onCommit(BigInt(++tip)));
    const waiters = wallets.map((one) => {
      const deadlineMs = clock.monotonicMs() + one.startMs + one.waitMs;
      const ends: [WaitEnd, number][] = [];
      const waiter = { ...one, hash: Uint8Array.of(one.height), deadlineMs, response: { destroyed: false }, ends };
      clock.after(one.startMs, () => watch.watch(waiter));
      clock.after(one.startMs + one.hangUpMs, () => Object.assign(waiter.response, { destroyed: true }));
      return waiter;
    });
    while (clock.step());
    for (const { startMs, waitMs, hangUpMs, height, ends } of waiters) {
      const committed = Math.max(startMs, height * BLOCK_MS);
      const overdue = (Math.floor(startMs / BLOCK_MS) + OVERDUE_BLOCKS) * BLOCK_MS;
      assert.equal(ends.length, 1);
      const [end, atMs] = ends[0]!;
      assert.ok(atMs >= { committed, overdue, ended: startMs + Math.min(waitMs, hangUpMs) }[end]);
      assert.ok(atMs <= Math.min(committed, overdue, startMs + waitMs + 100, startMs + hangUpMs + 1_100));
    }
  });
  await fc.assert(property);
});
