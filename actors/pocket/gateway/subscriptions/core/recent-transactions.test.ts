import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RecentTransactions } from './recent-transactions.ts';

test('a pending transaction counts as a repeat only around a move', () => {
  const recent = new RecentTransactions();
  assert.deepEqual([recent.isRepeat('0xa1', 0), recent.isRepeat('0xa1', 0)], [false, false]);
  recent.noteMove(1_000);
  assert.deepEqual(
    [{ hash: '0xA1' }, '0xa2', false].map((event) => recent.isRepeat(event, 2_000)),
    [true, false, false],
  );
  assert.equal(recent.isRepeat('0xa1', 60_000), false);
});

test('a socket that has stopped sending transactions is left once', () => {
  const recent = new RecentTransactions();
  assert.equal(recent.isSilent(9_000, 1_000), false);
  recent.isRepeat('0xa1', 9_000);
  assert.deepEqual([recent.isSilent(9_500, 1_000), recent.isSilent(10_000, 1_000)], [false, true]);
  recent.noteMove(10_000);
  assert.equal(recent.isSilent(99_000, 1_000), false);
});
