import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findWorsening, type Terms } from './worsening.ts';

const UNKNOWN = { code: 'ADDRESS_UNKNOWN', address: 'aa' } as const;
const RISK = { code: 'PARAM_RISK', subject: 'one' } as const;

const costing = (total: bigint, balanceAfter: bigint) => ({ dryRun: { cost: { total }, balanceAfter } });
const moving = (amount: string, validator = 'bb') => ({ json: { fields: { validator, amount } } });
const quoting = (amount: bigint, basis = '7 shares') => ({ quote: { amount, basis } });

const READ: Terms = {
  ...costing(10n, 100n),
  ...moving('1000'),
  ...quoting(1000n),
  hazards: [UNKNOWN, RISK],
  duplicates: [{ hash: 'cc' }],
  caution: undefined,
};

const CASES: Record<string, readonly [latest: Partial<Terms>, expected: RegExp | null]> = {
  'no change': [{}, null],
  'a lower fee': [costing(9n, 101n), null],
  'fewer warnings': [{ hazards: [], duplicates: [] }, null],
  'rewards on a delegation': [quoting(1010n), null],
  'rewards on the balance of which all is paid': [moving('1010'), null],
  'a higher fee': [costing(11n, 99n), /fee/],
  'a lower balance': [costing(10n, 99n), /balance/],
  'an amount that becomes all': [moving('all'), /amount/],
  'a smaller amount': [moving('999'), /amount/],
  'a larger amount': [moving('1011'), /amount/],
  'another field': [moving('1000', 'dd'), /amount/],
  'more shares, however few': [quoting(1001n, '8 shares'), /amount/],
  'a slash': [quoting(999n), /amount/],
  'more than rewards would add': [quoting(1011n), /amount/],
  'a quote that is gone': [{ quote: null }, /amount/],
  'a hazard with another code': [{ hazards: [{ code: 'DELEGATOR_STRANDED' }] }, /warning/],
  'the same code for another address': [{ hazards: [{ ...UNKNOWN, address: 'ab' }] }, /warning/],
  'the same code for another subject': [{ hazards: [{ ...RISK, subject: 'two' }] }, /warning/],
  'another identical transaction': [{ duplicates: [{ hash: 'cd' }] }, /warning/],
  'a caution': [{ caution: 'It could halt the chain.' }, /warning/],
};

test('a review must be read again if its amounts have changed, or something has become worse', () => {
  for (const [name, [latest, expected]] of Object.entries(CASES))
    assert.match(findWorsening(READ, { ...READ, ...latest }) ?? '', expected ?? /^$/, name);
});

test('"all" does not stand for a typed amount once the delegation has grown', () => {
  assert.match(findWorsening({ ...READ, ...moving('all') }, READ)!, /amount/);
});
