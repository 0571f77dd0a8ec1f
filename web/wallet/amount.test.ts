import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseAmountField } from './amount.ts';

test('a typed amount is in whole tokens, with a point or a comma', () => {
  const typed = ['2', ' 1.5 ', '1,5', '.25', '0,125', '0.000001'];
  assert.deepEqual(typed.map(parseAmountField), [2_000_000n, 1_500_000n, 1_500_000n, 250_000n, 125_000n, 1n]);
});

test('a copied amount keeps its unit', () => {
  assert.equal(parseAmountField('10000upokt'), 10_000n);
  assert.throws(() => parseAmountField('10000uatom'), /amount/);
});

test('an amount that could be misread or rounded is refused', () => {
  for (const typed of ['', '0', '1,000', '1.000', '1.000,5', '1 000', '-1', '1e3', '0.0000001', '9'.repeat(60)])
    assert.throws(() => parseAmountField(typed), /amount/, typed);
});
