import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SEEDS_FOR_RULES } from './args.ts';
import { BROKEN_RULE_NAMES, BROKEN_RULES } from './broken-rules.ts';
import { scenarioOf } from './scenario.ts';
import { simulate } from './simulate.ts';

for (const rules of BROKEN_RULE_NAMES) {
  const { shownBy: strategy, caughtBy } = BROKEN_RULES[rules];
  test(`a broken rule is caught: ${rules}`, () => {
    for (let seed = 1; seed <= SEEDS_FOR_RULES; seed++) {
      const violation = simulate(scenarioOf(seed, { strategy, rules }))?.violation;
      assert.ifError(violation?.cause);
      if (violation?.check === caughtBy) return;
    }
    assert.fail(`not by the check "${caughtBy}" within ${SEEDS_FOR_RULES} seeds`);
  });
}
