import assert from 'node:assert/strict';
import { test } from 'node:test';
import { packAmounts, packBalances } from '#chain/state/balance-list.ts';
import * as fc from '#runtime/testing/fast-check.ts';
import { BalanceTable } from './balance-table.ts';
import { withHeight } from './history/balance-pages.ts';

const rowsOf = (amount: bigint, ...bytes: number[]) =>
  packBalances(bytes.map((byte) => ({ address: new Uint8Array(20).fill(byte), amount })));

test('sorted balances have the heights of their last changes, and later blocks do not affect them', () => {
  const table = new BalanceTable();
  table.load(withHeight(rowsOf(5n, 3, 2), 7n));
  table.apply(rowsOf(2n ** 100n, 2, 1), 2n ** 37n + 1n);
  const sorting = table.sorting();
  table.apply(rowsOf(9n, ...Array(100).keys()), 2n ** 37n + 2n);
  const expected = Buffer.concat([withHeight(rowsOf(2n ** 100n, 1, 2), 2n ** 37n + 1n), withHeight(rowsOf(5n, 3), 7n)]);
  let step = sorting.next();
  while (!step.done) step = sorting.next();
  assert.deepEqual(Buffer.from(step.value), expected);
});

test('a block changes exactly its own balances, whatever was read before it', async () => {
  const accounts = fc.shuffledSubarray([...Array(40).keys()]);
  const block = accounts.chain((read) => fc.tuple(fc.constant(read), fc.oneof(fc.subarray(read), accounts)));
  const property = fc.property(fc.array(block), (blocks) => {
    const table = new BalanceTable();
    const model = new Map<number, bigint>();
    for (const [height, [read, changed]] of blocks.entries()) {
      const [amounts, stored] = [new Uint8Array(16 * read.length), new Uint8Array(read.length)];
      table.read(Buffer.concat(read.map((byte) => Buffer.alloc(20, byte))), amounts, stored);
      assert.deepEqual(amounts, packAmounts(read.map((byte) => model.get(byte) ?? 0n)));
      assert.deepEqual(
        [...stored],
        read.map((byte) => Number(model.has(byte))),
      );
      for (const byte of changed) model.set(byte, BigInt(100 * height + byte));
      table.apply(Buffer.concat(changed.map((byte) => rowsOf(model.get(byte)!, byte))), BigInt(height));
      assert.equal(
        table.total,
        [...model.values()].reduce((sum, amount) => sum + amount, 0n),
      );
    }
  });
  await fc.assert(property);
});
