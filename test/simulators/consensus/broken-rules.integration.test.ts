import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatMissedBug } from '../kit/progress.ts';
import { parseSimulationArgs, scenarioOf } from './args.ts';
import { type BrokenRulesName, RULES } from './broken-rules.ts';
import { failure } from './scenario.ts';

/** The seed whose run shows the bug. */
const SEEDS: Record<BrokenRulesName, number> = {
  'inverted-unlock': 155,
  'unverified-highqc': 5,
  'duplicate-signers': 5,
  'vote-before-persist': 9,
};

for (const name of RULES) {
  test(`a broken rule is caught: ${name}`, () => {
    const args = parseSimulationArgs(['--rules', name])!;
    const failed = failure(scenarioOf(args, SEEDS[name]));
    assert.ok(failed && failed.violation.invariant !== 'liveness', formatMissedBug('sim', name, SEEDS[name]));
  });
}
