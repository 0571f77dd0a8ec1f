import assert from 'node:assert/strict';
import { test } from 'node:test';
import { AccountRowPolicy } from './account-row-policy.ts';

test('account rows follow a steady load and a burst, but not a lasting heavy load', () => {
  const policy = new AccountRowPolicy();
  for (let second = 0; second < 100; second++) policy.onChanges(900, second * 1_000);
  assert.ok(policy.canRebuild(99_000));
  policy.onChanges(25_000, 100_000);
  assert.ok(!policy.isOverloaded(100_000));
  for (let second = 101; second <= 4_000; second++) policy.onChanges(20_000, second * 1_000);
  assert.ok(policy.isOverloaded(4_000_000));
  assert.ok(!policy.canRebuild(4_020_000));
  assert.ok(policy.canRebuild(4_030_000), 'the pause does not grow with the length of the load');
});

test('a slow rebuild is not repeated soon', () => {
  const policy = new AccountRowPolicy();
  policy.onRebuilt(0, 10_000);
  assert.deepEqual([policy.canRebuild(199_000), policy.canRebuild(200_000)], [false, true]);
});

test('rows pause once a snapshot has lasted from one check to the next, and until it ends', () => {
  const policy = new AccountRowPolicy();
  const isPausedAt = (height: bigint, snapshot: string): boolean => {
    if (policy.isSnapshotCheckDue(height)) policy.onOldestSnapshot(snapshot, height);
    assert.notEqual(policy.isOverloaded(0), policy.canRebuild(0));
    return policy.isOverloaded(0);
  };
  assert.deepEqual(
    [
      isPausedAt(0n, 'a'),
      isPausedAt(1_000n, 'b'),
      isPausedAt(1_999n, 'b'),
      isPausedAt(2_000n, 'b'),
      isPausedAt(2_001n, 'c'),
    ],
    [false, false, false, true, false],
  );
});
