import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatMissedBug } from '../kit/progress.ts';
import { BROKEN_RULE_NAMES, BROKEN_RULES, type BrokenRuleName } from './broken-rules.ts';
import { scenarioOf } from './scenario.ts';
import { simulate } from './simulate.ts';

/** The seed whose run shows the bug, if it is not 1. */
const SEEDS: Partial<Record<BrokenRuleName, number>> = {
  'frozen-weights': 2,
  'early-length': 82,
  'wrong-first-epoch': 5,
  'moving-weights': 2,
  'late-downtime': 7,
  'covered-raise': 3,
  'missing-owner': 5,
  'unpriced-account': 2,
  'shared-growth': 13,
  'free-exit': 3,
  'early-rise': 2,
  'diluted-shares': 2,
  'spared-entries': 4,
  'covered-delegation': 8,
  'light-votes': 3,
};

for (const rules of BROKEN_RULE_NAMES) {
  const { shownBy: strategy, caughtBy } = BROKEN_RULES[rules];
  const seed = SEEDS[rules] ?? 1;
  test(`a broken rule is caught: ${rules}`, async () => {
    const violation = (await simulate(scenarioOf(seed, { strategy, rules })))?.violation;
    assert.ifError(violation?.cause);
    assert.equal(violation?.check, caughtBy, formatMissedBug('sim:ledger', rules, seed));
  });
}
