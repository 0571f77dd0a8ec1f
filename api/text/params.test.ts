import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PARAM_SPECS } from '#chain/governance/parameters.ts';
import { formatParam, parseParam } from './params.ts';

const PERIOD = 'validator_unstaking_blocks';

test('every default and bound reads back as it is shown', () => {
  for (const { name, type, unit, defaultValue } of PARAM_SPECS.values()) {
    for (const value of [defaultValue, ...(type.kind === 'integer' ? [`${type.min}`, `${type.max}`] : [])]) {
      const needsUnit = (unit === 'upokt' || unit === 'ppm') && value !== '0';
      for (const text of [needsUnit ? value + unit : value, formatParam(name, value)])
        assert.equal(parseParam(name, text, 500), value, `${name} ${text}`);
      if (needsUnit) assert.throws(() => parseParam(name, value, 500), /needs a unit/, name);
    }
  }
});

test('a period is never shorter than it says', () => {
  for (const text of ['21d', '3 Weeks', '504h', '21.0 days']) assert.equal(parseParam(PERIOD, text, 500), '3628800');
  assert.equal(parseParam(PERIOD, '1.5min', 7_000), '13');
  assert.equal(formatParam(PERIOD, '3628800', 500), '3,628,800 blocks (21 days)');
});

test('the unit of another kind, and a value that needs a guess or rounding, are refused', () => {
  const wrong = {
    [PERIOD]: [
      '5%',
      '1pokt',
      '3m',
      '1 month',
      '1.5',
      '1.000 blocks',
      '1,5d',
      '1.000d',
      '1,500 days',
      '-1d',
      '1e3',
      '1constructor',
      '',
    ],
    message_send_fee: ['21d', '0.01', '0.0000001pokt'],
    double_sign_burn_percentage: ['0.05', '2.5%'],
    proof_request_probability_ppm: ['0.00001%', '0,500%', '1,500%'],
    max_state_bytes: ['1GB', '0.1KiB'],
    claims_per_block: ['5 blocks'],
  };
  for (const [name, texts] of Object.entries(wrong)) {
    for (const text of texts) assert.throws(() => parseParam(name, text, 500), { code: 'PARAM_VALUE_INVALID' }, text);
  }
});
