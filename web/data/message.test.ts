import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { CommittedTx } from '#api/routes/transactions/transactions.ts';
import { changeOf, outcomeOf } from './message.ts';

const nested = (type: string, message: object) => ({ message_type: `utility.Message${type}`, message });
const change = (address: string, reason: string, amount: number, rest = {}) => ({
  address,
  reason,
  amount: String(amount),
  burned: '0',
  ...rest,
});

function committed(type: string, message: object, changes?: object[], rest = {}, unbondings: object[] = []) {
  const tx = { txMsg: { message, fee: { amount: '1' } } };
  const effects = { balance_changes: changes, unbondings };
  return { message_type: `utility.Message${type}`, result_code: 0, tx, effects, ...rest } as CommittedTx;
}

test('each message of a batch gets its own amount', () => {
  const withdraw = (validator: string) => nested('StakeWithdraw', { delegator: 'a', validator });
  const messages = [withdraw('v'), nested('StakeRedelegate', {}), withdraw('w'), nested('StakeUndelegate', {})];
  const changes = [
    change('a', 'fee', -1),
    change('a', 'undelegation', 4, { counterparty: 'v' }),
    change('a', 'undelegation', 6, { counterparty: 'w' }),
  ];
  const batch = committed('Batch', { messages }, changes, {}, [
    { message: 1, amount: '5', redelegated: '95' },
    { message: 3, amount: '8' },
  ]);
  assert.deepEqual(outcomeOf(batch).moved, [
    { amount: '4' },
    { amount: '100', arrived: '95' },
    { amount: '6' },
    { amount: '8' },
  ]);
  assert.deepEqual([changeOf(batch, 'a'), changeOf(batch, 'b')], [{ amount: '10', denom: 'upokt' }, null]);
});

test('deposits, raised stakes, slashes and IBC payments come from the balance changes', () => {
  const movedBy = (type: string, ...changes: object[]) => outcomeOf(committed(type, {}, changes)).moved![0];
  assert.deepEqual(movedBy('ReferendumSubmit', change('a', 'fee', -1), change('a', 'deposit', -9)), { amount: '9' });
  assert.deepEqual(movedBy('EditStake', change('a', 'stake', -3)), { amount: '3' });
  assert.equal(movedBy('EditStake', change('a', 'fee', -1)), undefined);
  const losses = ['slash', 'delegation_slash'].map((reason) => change('v', reason, 0, { burned: '2' }));
  assert.deepEqual(movedBy('DoubleSign', ...losses), { amount: '4' });
  assert.deepEqual(movedBy('Ibc', change('a', 'ibc_receive', 2), change('b', 'ibc_refund', 3)), {
    amount: '5',
    payees: ['a', 'b'],
  });
});

test('a failure, an open proposal and a block without records claim no amount', () => {
  const withdrawal = { delegator: 'a', validator: 'v' };
  const failed = committed('StakeWithdraw', withdrawal, [], { result_code: 7, cost: { total: '3' } });
  assert.deepEqual([outcomeOf(failed), changeOf(failed, 'a')], [{ tense: 'failed', fee: '3' }, null]);
  const open = committed('GroupPropose', nested('StakeWithdraw', withdrawal), [], { created: ['proposal-1'] });
  assert.equal(outcomeOf(open).moved, undefined);
  assert.deepEqual(outcomeOf(committed('StakeWithdraw', withdrawal)).moved, [undefined]);
});

test("vouchers change an account's balance without balance changes", () => {
  const voucher = { amount: '5', denom: 'ibc/A' };
  const sent = committed('VoucherSend', { voucher }, [], { payments: [{ from: 'a', to: 'b', ...voucher }] });
  const left = committed('Transfer', { from_addr: 'a', ...voucher }, []);
  assert.deepEqual(
    [changeOf(sent, 'a'), changeOf(sent, 'b'), changeOf(left, 'a')].map((one) => `${one?.amount} ${one?.denom}`),
    ['-5 ibc/A', '5 ibc/A', '-5 ibc/A'],
  );
  const effects = { unbondings: [], transfers: [{ refunded: true }] };
  assert.equal(changeOf(committed('Transfer', { from_addr: 'a', ...voucher }, [], { effects }), 'a'), null);
});
