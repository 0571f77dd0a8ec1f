import assert from 'node:assert/strict';
import { test } from 'node:test';
import { messageJson, type TypedMessageJson } from '#chain/transactions/message-codecs.ts';
import { collect } from '#sdk/client/testing/collect.ts';
import * as messages from '#sdk/client/transactions/messages.ts';
import { isDelegatingTo, isRepeatedBy, readMempool, type Waiting } from './waiting.ts';

const waitingOf = (type: Waiting['type'], fields: Waiting['fields'], memo = ''): Waiting => ({
  hash: 'ff',
  type,
  fields,
  memo,
  lastHeight: 9,
});

test('a payment is identical unless a field differs, or both have a memo of their own', () => {
  const fields = { from_addr: 'aa', to_addr: 'bb', amount: '5', denom: 'upokt' };
  const payment = { type: 'utility.MessageSend', fields } as TypedMessageJson;
  const repeats = (other: object, earlierMemo = '', memo = '') =>
    isRepeatedBy(waitingOf(payment.type, { ...other, ...fields, ...other }, earlierMemo), payment, memo);
  assert.ok(repeats({}) && repeats({ denom: 'upokt' }), 'in any order of the fields');
  assert.ok(repeats({}, 'Invoice 7', 'Invoice 7') && repeats({}, 'Invoice 7') && repeats({}, '', 'Invoice 7'));
  assert.ok(!repeats({}, 'Invoice 7', 'Invoice 8'));
  for (const other of [{ amount: '6' }, { to_addr: 'cc' }, { from_addr: 'cc' }]) assert.ok(!repeats(other));
});

test("a long mempool is read up to a limit, and the wallet's messages are told apart by their fields", async () => {
  const [signer, validator, destination] = ['aa', 'bb', 'cc'].map((pair) => pair.repeat(20)) as [
    string,
    string,
    string,
  ];
  const known = [
    messages.send({ from: signer, to: validator, amount: 5n }),
    messages.delegateStake({ signer, validator, amount: 5n }),
    messages.undelegateStake({ signer, validator, amount: 5n }),
    messages.undelegateStake({ signer, validator, amount: 'all' }),
    messages.redelegateStake({ signer, validator, destination, amount: 5n }),
    messages.withdrawStake({ signer, validator, delegator: signer }),
    messages.voteOnReferendum({ signer, validator, id: 1n, option: 'no' }),
  ];
  const other = messages.validatorProfile({ signer, validator, name: 'Node', website: '', commission: 1 });
  const transactions = [...known, other].map((one) => ({ txMsg: { message: messageJson(one) } }));
  const node = { call: async () => ({ transactions, total_pages: 3 }) } as never;
  const listed = await collect(readMempool(node, 2));
  const types = [...known.map(({ type }) => type), undefined];
  assert.deepEqual(
    listed.map(({ type }) => type),
    [...types, ...types],
  );
  const addingTo = (address: string) => listed.slice(0, types.length).filter((one) => isDelegatingTo(one, address));
  assert.deepEqual([addingTo(validator), addingTo(destination)], [[listed[1]], [listed[4]]]);
});
