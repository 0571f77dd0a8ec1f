import assert from 'node:assert/strict';
import { test } from 'node:test';
import { planBalanceCheckpoint } from './balance-checkpoint-plan.ts';

const ACCOUNTS = 100_000;

/** The changes per account at which checkpoints are written, and at which those are written that are kept. */
function follow(changesPerBlock: number): { written: number[]; kept: number[] } {
  const [written, kept]: [number[], number[]] = [[], []];
  for (let total = 0, changes = 0, ordinal = 0; total <= 32 * ACCOUNTS;) {
    const plan = planBalanceCheckpoint({ accounts: ACCOUNTS, ordinal, changes, blocks: changes / changesPerBlock });
    if (plan.kind === 'wait') {
      [total, changes] = [total + plan.changes, changes + plan.changes];
    } else {
      [changes, ordinal] = [0, plan.ordinal];
      written.push(total / ACCOUNTS);
      if (ordinal === 0) kept.push(total / ACCOUNTS);
    }
  }
  return { written, kept };
}

test('heavy load gets a quarter of the checkpoints, and as many are kept', () => {
  assert.deepEqual(follow(8_000), { written: [8, 16, 24, 32], kept: [16, 32] });
  assert.deepEqual(follow(100), { written: Array.from({ length: 16 }, (_, n) => 2 * n + 2), kept: [16, 32] });
});
