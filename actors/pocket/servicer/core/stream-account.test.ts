import assert from 'node:assert/strict';
import { test } from 'node:test';
import { StreamAccount } from './stream-account.ts';

function intervalsAllowed(account: StreamAccount, height: bigint): number {
  let count = 0;
  while (count < 1_000 && account.beginInterval(height)) count++;
  return count;
}

test('a stream runs four intervals ahead of its payments', () => {
  const account = new StreamAccount(30n);
  assert.equal(intervalsAllowed(account, 25n), 5, 'the first is paid by the opening relay');
  account.pay(30n);
  assert.equal(intervalsAllowed(account, 25n), 1);
});

test('a stream goes on unpaid for a limited length after its session, and is paid again in a later one', () => {
  const account = new StreamAccount(30n);
  intervalsAllowed(account, 25n);
  assert.equal(intervalsAllowed(account, 30n), 160);
  account.pay(50n);
  assert.equal(intervalsAllowed(account, 45n), 4, 'the debts of the ended session are forgiven');
});
