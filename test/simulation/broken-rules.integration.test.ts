import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseSimulationArgs, scenarioOf } from './args.ts';
import { type BrokenRulesName, RULES } from './broken-rules.ts';
import { failure } from './scenario.ts';

/** The first seed to try, so that each bug is caught within seconds. These seeds move whenever the core changes. */
const FIRST: Record<BrokenRulesName, number> = {
  'inverted-unlock': 155,
  'unverified-highqc': 5,
  'duplicate-signers': 5,
  'vote-before-persist': 9,
};
/** A bug must be caught within this many seeds. */
const SEEDS = 500;

for (const name of RULES) {
  test(`a broken rule is caught: ${name}`, () => {
    const args = parseSimulationArgs(['--rules', name])!;
    for (let seed = FIRST[name]; seed < FIRST[name] + SEEDS; seed++) {
      const failed = failure(scenarioOf(args, seed));
      if (failed) return assert.notEqual(failed.violation.invariant, 'liveness');
    }
    assert.fail(`not within ${SEEDS} seeds`);
  });
}
