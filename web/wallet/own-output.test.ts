import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { test } from 'node:test';
import { formatTokens, parseTokens, setTokenName } from '#api/text/amounts.ts';
import { readRecipient } from '#api/text/recipient.ts';
import { toBech32 } from '#chain/encoding/address-text.ts';
import { MAX_AMOUNT } from '#chain/encoding/amounts.ts';
import { parseAmountOf } from '#cli/client/amount.ts';
import { parseCellAmount } from '#cli/lists/amount.ts';
import { resolveSearch } from '../data/search.ts';
import { amountFormatOf, formatPoktWith, shortenBech32 } from '../text/format.ts';
import { parseAmountField } from './amount.ts';

/** The product accepts its own output: each reader returns what was printed, or refuses it as ambiguous. */

/** They differ in their decimal marks, separators, sizes of groups, and digits. */
const LOCALES =
  `en-US en-GB en-IN en-ZA de-DE de-AT de-CH fr-FR fr-CH fr-CA es-ES es-MX it-IT pt-BR pt-PT nl-NL sv-SE pl-PL
  ru-RU tr-TR he-IL ar-EG ar-MA fa-IR ur-IN hi-IN mr-IN bn-BD ne-NP my-MM th-TH-u-nu-thai ja-JP zh-CN id-ID`.split(
    /\s+/,
  );
const SAMPLES = 60;
const VOUCHER = `ibc/${'A'.repeat(64)}`;

const digestOf = (seed: unknown): string => createHash('sha256').update(String(seed)).digest('hex');

/** Of every length and number of decimals, and those that look like both thousands and decimals. */
const AMOUNTS = [
  ...[1n, MAX_AMOUNT, 1_000_000n, 1_125_000n, 125_000n, 1_000_000_000n, 1_500_000_000n, 54_321_000_000n],
  ...Array.from({ length: SAMPLES }, (_, seed) => {
    const digits = (BigInt(`0x${digestOf(seed)}`) % 10n ** BigInt(1 + (seed % 11))) + 1n;
    return digits * 10n ** BigInt(seed % 7);
  }),
];

/** Only a number with one mark before three digits has two meanings. */
function assertReads(read: (text: string) => bigint, text: string, amount: bigint, where: string): void {
  try {
    assert.equal(read(text), amount);
  } catch (error) {
    const mayRefuse = /^\p{Nd}{1,3}[.,]\p{Nd}{3}(?: |$)/u.test(text) && /ambiguous/.test((error as Error).message);
    assert.ok(mayRefuse, `${where} reads "${text}", which is ${amount}: ${error}`);
  }
}

for (const token of ['POKT', 'USDX']) {
  test(`every amount of ${token} that is printed is read again, in every locale`, (t) => {
    setTokenName(token);
    t.after(() => setTokenName(undefined));
    const cell = (text: string) => parseCellAmount(text, 'pokt');
    for (const locale of LOCALES) {
      const format = amountFormatOf(locale);
      const field = (text: string) => parseAmountField(text, format);
      for (const amount of AMOUNTS) {
        const number = formatPoktWith(format, amount);
        const [shown, copied] = [`${number} ${token}`, `${amount}u${token.toLowerCase()}`];
        assert.equal(field(number), amount, `"${number}" in ${locale}`);
        for (const text of [shown, copied]) {
          assert.equal(field(text), amount, `"${text}" in a field in ${locale}`);
          assert.equal(parseTokens(text), amount, `"${text}" in an option`);
        }
        assertReads(field, formatTokens(amount), amount, `a field in ${locale}`);
        assertReads(cell, shown, amount, 'a list');
        assertReads((text) => parseAmountOf(text, VOUCHER), format.format(amount), amount, "a voucher's option");
      }
    }
    for (const amount of AMOUNTS) {
      assert.equal(parseTokens(formatTokens(amount)), amount);
      assertReads(cell, formatTokens(amount), amount, 'a list');
    }
  });
}

test('every address that is printed is read again, unless it is shortened', () => {
  for (let seed = 0; seed < SAMPLES; seed++) {
    const [hex, prefix] = [digestOf(seed).slice(0, 40), ['poto', 'ab', 'abcdefghijklmnop'][seed % 3]!];
    const bech32 = toBech32(hex, prefix);
    for (const text of [hex, bech32]) {
      const { address, problem } = readRecipient(text, prefix);
      assert.deepEqual([address, problem], [hex, null]);
      assert.equal(resolveSearch(text), `#/account/${text}`);
    }
    assert.throws(() => readRecipient(shortenBech32(bech32), prefix), /ambiguous/);
  }
});
