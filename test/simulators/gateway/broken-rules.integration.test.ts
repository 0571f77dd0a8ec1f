import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatMissedBug } from '../kit/progress.ts';
import { runSeed } from './batch.ts';
import { BROKEN_RULE_NAMES, BROKEN_RULES, type BrokenRuleName } from './broken-rules.ts';

/** The seed whose run shows the bug, if it is not 1. */
const SEEDS: Partial<Record<BrokenRuleName, number>> = {
  'no-hints': 6,
  'trusted-hints': 2,
  'only-latest': 27,
  'no-view': 3,
  'unreported-state': 6,
  'no-witness': 4,
  'empty-by-hash': 6,
  'first-null': 6,
  'first-error': 4,
  'early-store': 6,
  'blind-sharing': 2,
  'repeated-write': 7,
  'unmarked-write': 7,
  'discarded-write': 3,
  'unchecked-split': 16,
  'closed-head': 6,
  'repeated-logs': 3,
  'no-withdrawals': 2,
  'no-early-withdrawals': 6,
  'trusted-zero': 2,
  'stale-pending': 6,
};

for (const rules of BROKEN_RULE_NAMES) {
  const { shownBy, caughtBy } = BROKEN_RULES[rules];
  const seed = SEEDS[rules] ?? 1;
  test(`a broken rule is caught: ${rules}`, async () => {
    const [failure] = (await runSeed({ args: { ...shownBy, rules }, seed })).failures;
    assert.notEqual(failure?.check, 'crash', failure?.message);
    assert.equal(failure?.check, caughtBy, formatMissedBug('sim:gateway', rules, seed));
    if (caughtBy === 'writes' || shownBy.profile !== 'chaos') assert.equal(failure.isBestEffort, false);
    assert.deepEqual((await runSeed({ args: shownBy, seed })).failures, [], 'the seed fails without the bug too');
  });
}
