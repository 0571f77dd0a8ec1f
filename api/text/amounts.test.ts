import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MAX_AMOUNT } from '#chain/encoding/amounts.ts';
import { formatTokens, parseTokens, setTokenName, withTokenName } from './amounts.ts';

test('an amount of any size keeps every digit in each notation', () => {
  for (let amount = MAX_AMOUNT; amount > 0n; amount /= 7n) {
    const texts = [`${amount}upokt`, `${amount} µPOKT`, `${amount}μpokt`, formatTokens(amount)];
    for (const text of texts) assert.equal(parseTokens(text), amount);
  }
  assert.equal(parseTokens('1.50000000Pokt'), 1_500_000n);
  const shown = [0n, -1n, 15_000_123_400n, 1_125_000n, -1_125_000_000n, 2_000_000_000n].map(formatTokens);
  assert.deepEqual(shown, [
    '0 POKT',
    '-0.000001 POKT',
    '15,000.1234 POKT',
    '1.1250 POKT',
    '-1,125.0 POKT',
    '2,000 POKT',
  ]);
});

test('an amount that would need a guess or rounding is refused', () => {
  const texts =
    '1 1.5 1.0 01pokt 1,5pokt 1.000pokt 1,500pokt 1,000 1,00,0pokt 01,000pokt 1.000upokt 0.0000001pokt -1 +1 1e6 0x10 01 1.pokt pokt 1mpokt all ١';
  for (const text of [...texts.split(' '), '', '1\n', `${MAX_AMOUNT + 1n}upokt`, `${MAX_AMOUNT}pokt`])
    assert.throws(() => parseTokens(text), { code: 'AMOUNT_INVALID' }, text);
});

test('a refusal spells each meaning, and each spelling is accepted', () => {
  const meanings = {
    '100': '100pokt or 100upokt',
    '1.5': '1.5pokt',
    '1,5': '1.5pokt',
    '2,000': '2000pokt or 2000upokt',
    '1.000 POKT': '1000pokt or 1pokt',
    '1,500pokt': '1500pokt or 1.5pokt',
    '12.345pokt': '12345pokt or 12.3450pokt',
    '1.000upokt': '1000upokt or 1upokt',
    '1.500upokt': '1500upokt',
    '1.500': '1500pokt or 1500upokt or 1.5pokt',
  };
  for (const [text, spellings] of Object.entries(meanings)) {
    assert.throws(() => parseTokens(text), { message: new RegExp(`Write ${spellings}$`) });
    for (const spelling of spellings.split(' or ')) assert.ok(parseTokens(spelling) > 0n);
  }
});

test('a name may itself begin with u, and a name from a node must be valid', (t) => {
  t.after(() => setTokenName(undefined));
  setTokenName('USDX');
  assert.deepEqual(
    ['1usdx', '1 uUSDX', '1µusdx', '0'].map((text) => parseTokens(text)),
    [1_000_000n, 1n, 1n, 0n],
  );
  for (const text of ['1pokt', '1upokt', '1sdx']) assert.throws(() => parseTokens(text), /token is USDX/);
  assert.equal(
    withTokenName('1.5pokt, 2 uPOKT, 3 upokt, a/upokt, pokt1…'),
    '1.5usdx, 2 uUSDX, 3 uusdx, a/upokt, pokt1…',
  );
  setTokenName('<b>');
  assert.equal(formatTokens(1_500_000n), '1.5 POKT');
});
