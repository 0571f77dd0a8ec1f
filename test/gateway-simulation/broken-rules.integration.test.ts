import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runSeed } from './batch.ts';
import { BROKEN_RULE_NAMES, BROKEN_RULES, SEEDS_FOR_RULES } from './broken-rules.ts';

for (const rules of BROKEN_RULE_NAMES) {
  const { shownBy, caughtBy } = BROKEN_RULES[rules];
  test(`a broken rule is caught: ${rules}`, async () => {
    for (let seed = 1; seed <= SEEDS_FOR_RULES; seed++) {
      const [failure] = (await runSeed({ args: { ...shownBy, rules }, seed })).failures;
      assert.notEqual(failure?.check, 'crash', failure?.message);
      if (failure?.check !== caughtBy) continue;
      assert.deepEqual((await runSeed({ args: shownBy, seed })).failures, [], 'the seed fails without the bug too');
      return;
    }
    assert.fail(`not by the check "${caughtBy}" within ${SEEDS_FOR_RULES} seeds`);
  });
}
