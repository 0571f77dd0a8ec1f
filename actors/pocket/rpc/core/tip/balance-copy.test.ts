import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { BalanceTable } from '#actors/pocket/persistence/core/balance-table.ts';
import { SharedTip } from '#actors/pocket/persistence/shared-tip.ts';
import { fromHex } from '#chain/encoding/hex.ts';
import { packBalances } from '#chain/state/balance-list.ts';
import * as fc from '#runtime/testing/fast-check.ts';
import { VirtualClock } from '#runtime/testing/virtual-clock.ts';
import { BalanceCopy, BUSY } from './balance-copy.ts';

/** Two pages. */
const ACCOUNTS = 3_000;
const hexOf = (n: number) => n.toString(16).padStart(40, '0');
const listOf = (numbers: number[], amount: bigint) =>
  packBalances(numbers.map((n) => ({ address: fromHex(hexOf(n)), amount })));
const GENESIS = listOf([...Array(ACCOUNTS).keys()], 7n);
/** On both pages, and new. */
const WATCHED = [0, 2_047, 2_048, 2_999, 3_000, 3_001, 3_002];

/** A copy of persistence's table. The test decides when requests, replies and events arrive. */
function start(maxBytes = 2 ** 20) {
  const [tip, clock, table] = [new SharedTip(), new VirtualClock(0), new BalanceTable()];
  const [requests, replies, events]: (() => void)[][] = [[], [], []];
  table.apply(GENESIS, 0n);
  tip.show(0n);
  const copy = new BalanceCopy({
    ...{ tip, clock, maxBytes },
    async fetch(first, count) {
      await new Promise<void>((resolve) => requests!.push(resolve));
      const page = { height: tip.height!, accounts: table.size, balances: table.page(first, count) };
      await new Promise<void>((resolve) => replies!.push(resolve));
      return page;
    },
  });
  const steps = {
    miss: (length = BUSY.reads) => Array.from({ length }, () => copy.onMiss()),
    request: () => requests!.shift()?.(),
    reply: () => replies!.shift()?.(),
    event: () => events!.shift()?.(),
    lose: () => events!.shift(),
    clear: () => copy.clear(),
  };
  function commit(numbers: number[]): void {
    const height = tip.height! + 1n;
    const balances = listOf(numbers, height << 63n);
    table.apply(balances, height);
    tip.show(height);
    events!.push(() => copy.onCommit({ height, balances }));
  }
  /** True if the copy answers. It must be right. */
  function check(): boolean {
    const found = copy.read(WATCHED.map(hexOf));
    const amounts = table.amountsOf(fromHex(WATCHED.map(hexOf).join('')));
    if (found !== null) assert.deepEqual(found, { height: tip.height, amounts });
    return found !== null;
  }
  async function settle(): Promise<boolean> {
    for (const queue of Array(4).fill([requests, replies, events]).flat()) {
      for (const deliver of queue.splice(0)) deliver();
      await turn();
    }
    return check();
  }
  return { tip, clock, steps, commit, check, settle };
}

test('the copy has the balances of the tip or none, however its pages and the blocks interleave', async () => {
  const step = fc.oneof(
    { weight: 20, arbitrary: fc.constantFrom('miss', 'request', 'reply', 'event') },
    { weight: 1, arbitrary: fc.constantFrom('lose', 'clear') },
    { weight: 4, arbitrary: fc.subarray(WATCHED, { maxLength: 2 }) },
  );
  const property = fc.property(fc.array(step, { minLength: 40, maxLength: 60 }), async (script) => {
    const { steps, commit, check, settle } = start();
    for (const next of script) {
      if (Array.isArray(next)) commit(next);
      else steps[next]();
      await turn();
      check();
    }
    await settle();
    commit([]);
    await settle();
    steps.miss();
    assert.ok(await settle());
  });
  await fc.assert(property, { numRuns: 60 });
});

test('only many reads make a copy, which is not used during a commit and is dropped after a quiet period', async () => {
  const { tip, clock, steps, commit, check, settle } = start();
  steps.miss(BUSY.reads - 1);
  assert.equal(await settle(), false);
  steps.miss(1);
  assert.equal(await settle(), true);
  tip.hide();
  assert.equal(check(), false);
  tip.show(0n);
  for (const isKept of [true, false]) {
    clock.after(BUSY.periodMs, () => commit([]));
    clock.step();
    assert.equal(await settle(), isKept);
  }
});

test('a state that outgrows the limit is not copied', async () => {
  const { steps, commit, settle } = start(58 * (ACCOUNTS + 2));
  steps.miss();
  assert.equal(await settle(), true);
  commit(WATCHED);
  assert.equal(await settle(), false);
  steps.miss();
  assert.equal(await settle(), false);
});
