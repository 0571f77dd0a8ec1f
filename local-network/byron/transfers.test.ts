import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readGenesis } from '#actors/byron/chain/genesis.ts';
import { genesisText, RICH } from '#actors/byron/chain/testing/fixtures.ts';
import { Ledger } from '#actors/byron/ledger/core/ledger.ts';
import { Transfers } from './transfers.ts';

const genesis = readGenesis(genesisText());
const { state } = new Ledger(genesis);
const request = { from: 1, to: 1, lovelace: 1_000_000n };
const paymentsOfOne = () => new Transfers([{ ...RICH, chainCode: RICH.key.subarray(32) }], genesis);

test('two concurrent transfers do not spend the same funds', () => {
  const payments = paymentsOfOne();
  const first = payments.make(request, state, 0n);
  assert.throws(() => payments.make(request, state, 0n), { code: 'BYRON_NO_MONEY' });
  payments.dropped(first);
  assert.equal(payments.make(request, state, 0n).spent, first.spent);
});

test('a transfer that is in a block before its node responds is not waited for again', () => {
  const payments = paymentsOfOne();
  const payment = payments.make(request, state, 0n);
  payments.included([payment.id], 0n);
  payments.submitted(payment, 1n);
  assert.deepEqual([payments.pending, payments.confirmed], [0, 1]);
});

test('funds spent in a block of one node are not spent again at a lagging node until that block may be rolled back', () => {
  const payments = paymentsOfOne();
  const first = payments.make(request, state, 0n);
  payments.included([first.id], 1n);
  assert.throws(() => payments.make(request, state, 1n), {
    code: 'BYRON_NO_MONEY',
    data: { from: 1, isSpending: true },
  });
  payments.included([], 20n);
  assert.equal(payments.make(request, state, 20n).spent, first.spent);
});
