import assert from 'node:assert/strict';
import { test } from 'node:test';
import { amountFormatOf } from '../text/format.ts';
import { parseAmountField } from './amount.ts';

const read = (typed: string, locale = 'en-US') => parseAmountField(typed, amountFormatOf(locale));

test('a typed amount is in whole tokens, with a point or a comma', () => {
  const typed = ['2', ' 1.5 ', '1,5', '.25', '0,125', '0.000001', '1.000,5', '1 000'];
  assert.deepEqual(
    typed.map((text) => read(text)),
    [2_000_000n, 1_500_000n, 1_500_000n, 250_000n, 125_000n, 1n, 1_000_500_000n, 1_000_000_000n],
  );
});

test('three digits after one mark are refused in every locale, except for round English thousands', () => {
  assert.equal(read('1,000'), 1_000_000_000n);
  assert.throws(() => read('1,000', 'de'), /ambiguous/);
  for (const locale of ['en', 'de', 'fr']) {
    for (const typed of ['1.000', '1.000 POKT', '1.125', '1,125', '1,500 POKT'])
      assert.throws(() => read(typed, locale), /ambiguous/, `${typed} in ${locale}`);
  }
});

test('a copied amount keeps its unit', () => {
  assert.equal(read('10000upokt'), 10_000n);
  assert.throws(() => read('10000uatom'), /amount/);
});

test('an amount that could be misread or rounded is refused', () => {
  for (const typed of ['', '0', '1,00,0', '1.5.5', '-1', '1e3', '0.0000001', '9'.repeat(60), '9'.repeat(100_000)])
    assert.throws(() => read(typed), /amount/, typed);
});
