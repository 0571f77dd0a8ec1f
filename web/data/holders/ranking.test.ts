import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { StakedActor } from '#api/routes/actors.ts';
import { findLink } from '../tabs.ts';
import { rankValidators, sortRows } from './ranking.ts';
import { isYieldRising, medianOf } from './yield.ts';

const validator = (power: bigint | number, stake = power) =>
  ({ voting_power: String(power), staked_amount: String(stake) }) as StakedActor;
const halting = (...powers: (bigint | number)[]) =>
  rankValidators(powers.map((power) => validator(power))).filter(({ canHalt }) => canHalt).length;

test('validators are ranked by power, then by stake, and those outside the set have no rank', () => {
  const ranked = rankValidators([validator(0, 900), validator(1, 5), validator(1, 7), validator(2, 3)]);
  assert.deepEqual(
    ranked.map(({ rank, staked_amount }) => `${rank} ${staked_amount}`),
    ['1 3', '2 7', '3 5', 'null 900'],
  );
});

test('the fewest validators with a third of the power can halt the chain, and so can each that has a third', () => {
  assert.deepEqual([halting(), halting(0), halting(5), halting(1, 1, 1), halting(1, 1, 1, 1)], [0, 0, 1, 3, 2]);
  assert.deepEqual([halting(516, 484), halting(70, 30)], [2, 1]);
  assert.equal(halting(...Array(100).fill(1)), 34);
  const large = 2n ** 60n;
  assert.deepEqual([halting(large, large, large), halting(large, large, large, 1n)], [3, 2]);
});

test('rows without a value are last in both directions', () => {
  assert.deepEqual(
    sortRows([2, null, 10, 0], (value) => value, true),
    [10, 2, 0, null],
  );
  assert.deepEqual(
    sortRows(['b', null, 'Ä', 'C'], (value) => value, false),
    ['Ä', 'b', 'C', null],
  );
});

test('a yield is rising for twenty sessions after the rate has risen', () => {
  const rate = (height: number, value: number) => ({ height, parameter_value: String(value) });
  assert.equal(isYieldRising([rate(0, 5)], 1_200, 23_999), true);
  assert.equal(isYieldRising([rate(0, 5)], 1_200, 24_000), false);
  assert.equal(isYieldRising([rate(0, 0)], 1_200, 10), false);
  assert.equal(isYieldRising([rate(90_000, 9), rate(0, 5)], 1_200, 90_010), true);
  assert.equal(isYieldRising([rate(90_000, 2), rate(0, 5)], 1_200, 90_010), false);
  assert.deepEqual([medianOf([]), medianOf([10, 1, 2]), medianOf([4, 1, 2, 30])], [null, 2, 3]);
});

test('a view stands under the link of its list', () => {
  const nameOf = (view: string, id = '') => findLink({ view, id })?.name;
  assert.deepEqual(
    [
      nameOf('staked'),
      nameOf('staked', 'apps'),
      nameOf('referendum', '1'),
      nameOf('crash', 'x'),
      nameOf('account', 'a'),
    ],
    ['Validators', 'Applications', 'Referenda', 'Node', undefined],
  );
});
