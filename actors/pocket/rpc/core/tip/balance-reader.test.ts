import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { SharedTip } from '#actors/pocket/persistence/shared-tip.ts';
import { BalanceReader } from './balance-reader.ts';

/** The balance of an address is its first byte. The test decides when and how each request ends. */
function start() {
  const tip = new SharedTip();
  const asked: { count: number; answer(height: bigint): void; fail(): void }[] = [];
  const reader = new BalanceReader(
    tip,
    queueMicrotask,
    (accounts) =>
      new Promise((resolve, fail) => {
        const amounts = Array.from(
          accounts.filter((_, at) => at % 20 === 0),
          BigInt,
        );
        asked.push({ count: amounts.length, answer: (height) => resolve({ height, amounts, total: 0n }), fail });
      }),
  );
  return { tip, asked, read: (byte: number) => reader.read(new Uint8Array(20).fill(byte)) };
}

test('any number of readers give persistence one bounded request at a time, made after they came', async () => {
  const { asked, read } = start();
  const reads = [read(0)];
  await turn();
  for (let n = 1; n < 2_000; n++) reads.push(read(n));
  for (const [index, count] of [1, 1_024, 975].entries()) {
    assert.deepEqual([asked.length, asked[index]!.count], [index + 1, count]);
    asked[index]!.answer(BigInt(index));
    await turn();
  }
  assert.deepEqual(
    await Promise.all(reads),
    reads.map((_, n) => ({ height: BigInt(Math.ceil(n / 1_024)), amounts: [BigInt(n % 256)], total: 0n })),
  );
});

test('after a failure, readers go to SQL at once until persistence answers again', async () => {
  const { tip, asked, read } = start();
  const reads = [read(1)];
  await turn();
  reads.push(read(2));
  asked[0]!.fail();
  assert.deepEqual(await Promise.all(reads), [null, null]);
  await turn();
  assert.equal(await read(3), null);
  tip.show(5n);
  const probe = read(4);
  assert.equal(await read(5), null);
  await turn();
  asked[1]!.answer(5n);
  assert.equal((await probe)?.amounts[0], 4n);
});
