import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SEEDS_FOR_RULES } from './args.ts';
import { BROKEN_RULE_NAMES, BROKEN_RULES, type BrokenRuleName } from './broken-rules.ts';
import { scenarioOf } from './scenario.ts';
import { simulate } from './simulate.ts';

/** Few seeds show these bugs. Beginning with one that does only saves time. */
const FIRST_SEEDS: Partial<Record<BrokenRuleName, number>> = {
  'early-length': 82,
  'wrong-first-epoch': 5,
  'late-downtime': 7,
  'missing-owner': 5,
  'unpriced-account': 2,
  'early-rise': 2,
  'spared-entries': 4,
  'covered-delegation': 8,
};

for (const rules of BROKEN_RULE_NAMES) {
  const { shownBy: strategy, caughtBy } = BROKEN_RULES[rules];
  test(`a broken rule is caught: ${rules}`, () => {
    for (let seed = FIRST_SEEDS[rules] ?? 1; seed <= SEEDS_FOR_RULES; seed++) {
      const violation = simulate(scenarioOf(seed, { strategy, rules }))?.violation;
      assert.ifError(violation?.cause);
      if (violation?.check === caughtBy) return;
    }
    assert.fail(`not by the check "${caughtBy}" within ${SEEDS_FOR_RULES} seeds`);
  });
}
