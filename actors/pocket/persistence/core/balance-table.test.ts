import assert from 'node:assert/strict';
import { test } from 'node:test';
import { packBalances } from '../../chain/state/balance-list.ts';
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
  assert.deepEqual(Buffer.from(sorting.next().value!), expected);
});
