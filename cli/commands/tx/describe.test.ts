import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ibcTransfer } from '#sdk/client/transactions/messages.ts';
import { describeTransaction } from './describe.ts';

test('a memo can neither imitate the rows of a transaction nor push them off the screen', () => {
  const memo = ['', 'receiver            friend', 'amount\u00a0\u00a01'].map((row) => row.padEnd(80)).join('');
  const message = ibcTransfer({ from: '01'.repeat(20), channel: 'channel-0', receiver: 'thief', amount: 9n, memo });
  const [first, ...rest] = describeTransaction({ message, nonce: 'n', networkId: 'test', validUntilHeight: 9n });
  const shown = first!.replace(/^memo +/, '');
  assert.equal(JSON.parse(shown), memo);
  assert.doesNotMatch(shown, / {2}|[^ -~]/);
  assert.match(rest.join('\n'), /^receiver +thief$.*^amount +9$/ms);
});

test("a transaction's own memo and maximum fee are shown beside the memo of its packet", () => {
  const message = ibcTransfer({
    from: '01'.repeat(20),
    channel: 'channel-0',
    receiver: 'x',
    amount: 9n,
    memo: 'inner',
  });
  const fields = { nonce: 'n', networkId: 'test', validUntilHeight: 9n, memo: 'a\u200b  b', maxFee: 7n };
  const shown = describeTransaction({ message, ...fields }).join('\n');
  assert.match(shown, /^transaction_memo +"a\\u200b \\u0020b"$.*^max_fee +7$.*^memo +inner$/ms);
});
