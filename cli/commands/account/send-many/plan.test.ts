import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Payment } from '#cli/lists/payments.ts';
import { type Attempt, defaultRunName, progressOf, splitIntoTransactions } from './plan.ts';

const row = (line: number, amount: bigint, memo = ''): Payment => ({ line, to: 'a1'.repeat(20), amount, memo });

function attempt(state: Attempt['state'], ...payments: Payment[]): Attempt {
  return { state, payments, signer: '', nonce: '', firstHeight: 1n, lastHeight: 9n };
}

test('rows are matched by content, equal ones count separately, and only a failure frees them', () => {
  const { unpaid, unlisted } = progressOf(
    [row(1, 5n), row(2, 5n), row(3, 6n), row(4, 7n)],
    [attempt('committed', row(9, 5n), row(8, 8n)), attempt('pending', row(7, 6n)), attempt('failed', row(4, 7n))],
  );
  assert.deepEqual(unpaid, [row(2, 5n), row(4, 7n)]);
  assert.deepEqual(unlisted, [row(8, 8n)]);
});

test('a sorted list is the same run', () => {
  assert.equal(defaultRunName([row(1, 5n), row(2, 6n)]), defaultRunName([row(3, 6n), row(4, 5n)]));
});

test('a row with a memo has a transaction of its own', () => {
  const transactions = splitIntoTransactions([row(1, 1n), row(2, 1n, 'x'), row(3, 1n), row(4, 1n)], 2);
  assert.deepEqual(
    transactions.map((rows) => rows.map(({ line }) => line)),
    [[1, 3], [4], [2]],
  );
});
