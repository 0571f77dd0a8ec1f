import assert from 'node:assert/strict';
import { test } from 'node:test';
import { packAmounts } from '#chain/state/balance-list.ts';
import { viewOf } from '#wasm/slices.ts';
import { AmountSum } from './amount-sum.ts';

test('the total of millions of large amounts is exact', () => {
  const [amount, count] = [2n ** 100n - 1n, 2_200_001];
  const view = viewOf(packAmounts([0n, amount]));
  const sum = new AmountSum();
  for (let n = 0; n < count; n++) sum.replace(view, 0, view, 16);
  assert.equal(sum.total, amount * BigInt(count));
  sum.replace(view, 16, view, 0);
  assert.equal(sum.total, amount * BigInt(count - 1));
});
