import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MAX_AMOUNT } from '../../chain/encoding/amounts.ts';
import { formatTokens, parseTokens, setTokenName, toPokt, withTokenName } from './amounts.ts';

test('an amount of any size keeps every digit in each notation', () => {
  for (let amount = MAX_AMOUNT; amount > 0n; amount /= 7n) {
    const texts = [`${amount}`, `${amount}upokt`, `${amount} µPOKT`, `${toPokt(amount)}pokt`];
    for (const text of [...texts, formatTokens(amount).replace(/^(\d+),(?=\d+ )/, '$1')])
      assert.equal(parseTokens(text), amount);
  }
  assert.equal(parseTokens('1.50000000Pokt'), 1_500_000n);
  const shown = [0n, -1n, 15_000_123_400n].map(formatTokens);
  assert.deepEqual(shown, ['0 POKT', '-0.000001 POKT', '15,000.1234 POKT']);
});

test('an amount that would need a guess or rounding is refused', () => {
  const texts =
    '1.5 1.0 1,5pokt 1,500pokt 1,000 1,00,0pokt 01,000pokt 1.000upokt 0.0000001pokt -1 +1 1e6 0x10 01 1.pokt pokt 1mpokt all ١';
  for (const text of [...texts.split(' '), '', '1\n', `${MAX_AMOUNT + 1n}`, `${MAX_AMOUNT}pokt`])
    assert.throws(() => parseTokens(text), { code: 'AMOUNT_INVALID' }, text);
});

test('a name may itself begin with u, and a name from a node must be valid', (t) => {
  t.after(() => setTokenName(undefined));
  setTokenName('USDX');
  assert.deepEqual(['1usdx', '1 uUSDX', '1µusdx', '1'].map(parseTokens), [1_000_000n, 1n, 1n, 1n]);
  for (const text of ['1pokt', '1upokt', '1sdx']) assert.throws(() => parseTokens(text), /token is USDX/);
  assert.equal(
    withTokenName('1.5pokt, 2 uPOKT, 3 upokt, a/upokt, pokt1…'),
    '1.5usdx, 2 uUSDX, 3 uusdx, a/upokt, pokt1…',
  );
  setTokenName('<b>');
  assert.equal(formatTokens(1_500_000n), '1.5 POKT');
});
