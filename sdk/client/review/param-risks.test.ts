import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PARAM_SPECS } from '#chain/governance/parameters.ts';
import { allowanceFor } from './allowance.ts';
import { findParamRisks } from './param-risks.ts';

const DEFAULTS = new Map([...PARAM_SPECS.values()].map(({ name, defaultValue }) => [name, defaultValue]));
const SPECS = [...PARAM_SPECS.values()].filter(({ isUnused, type }) => !isUnused && type.kind === 'integer');
const PRICES = [
  ...SPECS.filter(({ topic }) => topic === 'Fees').map(({ name }) => name),
  ...['ibc_fee_per_byte', 'state_byte_price', 'referendum_deposit', 'compute_units_to_tokens_multiplier'],
];

test('every fee and price is a hazard at ten times its value, or a hundred times its default', () => {
  for (const name of PRICES) {
    const times = (factor: bigint) => new Map(DEFAULTS).set(name, String(factor * BigInt(DEFAULTS.get(name)!)));
    const count = (from: bigint | null, to: bigint): number =>
      findParamRisks(name, times(to), 500, from === null ? undefined : times(from)).length;
    assert.deepEqual([count(1n, 10n), count(60n, 100n), count(null, 100n), count(0n, 100n)], [1, 1, 1, 1], name);
    assert.deepEqual([count(1n, 9n), count(null, 99n), count(500n, 200n), count(0n, 1n)], [0, 0, 0, 0], name);
  }
});

test('the price of relays counts by its quotient', () => {
  const [multiplier, granularity] = ['compute_units_to_tokens_multiplier', 'compute_unit_cost_granularity'];
  const finer = new Map(DEFAULTS).set(granularity, '1');
  assert.match(findParamRisks(granularity, finer, 500, DEFAULTS)[0]!.problem, /1,000,000 times/);
  assert.deepEqual(findParamRisks(granularity, finer.set(multiplier, '42'), 500, DEFAULTS), []);
});

test('each risky value has an allowance of its own, and the limit in its remedy clears it', () => {
  const allowances: string[] = [];
  let limits = 0;
  for (const { name } of SPECS) {
    const risksOf = (value: string) => findParamRisks(name, new Map([[name, value]]), 700);
    for (const hazard of ['0', '1', '99', '9000000', '9000000000'].flatMap(risksOf)) {
      allowances.push(allowanceFor(hazard));
      const limit = /^Choose at (?:least|most) (\d+)/.exec(hazard.remedy)?.[1];
      if (limit === undefined) continue;
      limits++;
      assert.deepEqual(risksOf(limit), [], `${name}: ${hazard.remedy}`);
    }
  }
  assert.ok(limits > 100);
  assert.equal(new Set(allowances).size, allowances.length);
});
