import assert from 'node:assert/strict';
import { test } from 'node:test';
import { messageAmount } from './message-amount.ts';

test('a message shows its amount with the name of a voucher, and nothing if it only names a token', () => {
  const messages = [{ amount: '5', denom: 'upokt' }, { voucher: { amount: '5', denom: 'ibc/A' } }, { denom: 'ibc/A' }];
  assert.deepEqual(messages.map(messageAmount), ['5', '5 ibc/A', undefined]);
});
