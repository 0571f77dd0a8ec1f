import assert from 'node:assert/strict';
import { test } from 'node:test';
import { packAmounts } from '#chain/state/balance-list.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { changeOf, sendOf } from '../../testing/fixtures.ts';
import { A, ALICE, B, HolderChain, OWNER, REFERENDUM, submitOf, voteOf } from '../../testing/holders.ts';
import { batchOf } from '../../testing/ledger.ts';
import { blockLimits, TestMempool } from '../../testing/mempool.ts';
import { groupOverlay } from '../ledger/overlays/group-view.ts';
import { Admission } from './admission.ts';

const MEMPOOL_FULL = 212;
const NOT_OWNER = 3;

/** A mempool with room for two transfers by default, on a chain where referendum 1 is open. */
function open(limit = 2) {
  const chain = new HolderChain();
  chain.run(submitOf(ALICE));
  const mempool = new TestMempool({ max_transactions: limit, max_bytes: 1e6, max_per_sender: limit });
  const { validators, stakes } = chain.execute({}).view;
  const tip = {
    height: 1n,
    validators,
    stakes,
    replayed: new Set<number>(),
    relays: null,
    groups: groupOverlay(),
    daoBalance: 0n,
    vouchers: new Map(),
  };
  const submit = (...messages: Message[]): number[] => {
    const admission = new Admission(batchOf(messages.map((message) => chain.signed(message))), 'submit', mempool.real);
    admission.precheck(chain.rules, 2n);
    admission.admit({ ...tip, balances: packAmounts(messages.map(() => chain.balance(OWNER))) }, chain.rules);
    return [...admission.codes];
  };
  return { submit, proposed: () => mempool.candidates(blockLimits()).map(({ sender }) => sender) };
}

test("8 referendum messages of a validator's output address enter a full mempool, and go before the rest", () => {
  const { submit, proposed } = open();
  submit(sendOf(ALICE, A.address), sendOf(ALICE, B.address));
  assert.deepEqual(submit(voteOf(OWNER, 1n, 'no', A), sendOf(A, B.address)), [MEMPOOL_FULL, MEMPOOL_FULL]);
  assert.deepEqual(submit(...Array(9).fill(voteOf(A, 1n, 'yes', A)), submitOf(B)), [
    ...Array(8).fill(0),
    MEMPOOL_FULL,
    0,
  ]);
  assert.deepEqual(proposed(), [...Array(8).fill(A.hex), B.hex, ALICE.hex, ALICE.hex]);
});

test('a vote does not overtake the pending submission of its referendum', () => {
  const { submit, proposed } = open(99);
  submit(submitOf(ALICE), voteOf(A, 2n, 'yes', A));
  assert.deepEqual(proposed(), [ALICE.hex, A.hex]);
});

test("a client's referendum about something that referenda do not own is refused at no fee", () => {
  assert.deepEqual(open().submit(submitOf(ALICE, [changeOf('message_send_fee', 1, REFERENDUM)])), [NOT_OWNER]);
});
