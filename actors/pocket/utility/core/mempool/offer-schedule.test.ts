import assert from 'node:assert/strict';
import { test } from 'node:test';
import { create } from '@bufbuild/protobuf';
import { MsgUpdateClientSchema } from '#chain/gen/ibc/client_pb.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { doubleSign } from '../../testing/chain.ts';
import { send, signMessage, testKey } from '../../testing/fixtures.ts';
import { TestMempool } from '../../testing/mempool.ts';
import { type PreparedTransaction, prepareTransaction } from '../ledger/prepared-transaction.ts';
import type { BlockLoad } from './offer-schedule.ts';

const alice = testKey(1);

function transfer(nonce: number): PreparedTransaction {
  return prepareTransaction(send(alice, alice.address, 1n, `${nonce}`));
}

function ibc(nonce: number): PreparedTransaction {
  const clientMessage = { typeUrl: '/ibc.lightclients.tendermint.v1.Header', value: new Uint8Array(20_000) };
  const update = create(MsgUpdateClientSchema, { clientId: '07-tendermint-0', clientMessage });
  const message: Message = { type: 'utility.MessageIbc', messages: [update], signer: alice.address };
  return prepareTransaction(signMessage(message, alice, { nonce: `${nonce}` }));
}

/** Each transaction costs 1. Entries are numbered in order. */
function mempoolOf(transactions: readonly PreparedTransaction[], balance = 100n) {
  const mempool = new TestMempool({ max_transactions: 99, max_bytes: 1_000_000, max_per_sender: 99 });
  for (const one of transactions) mempool.add(one, 1n, balance, true);
  const { real } = mempool;
  const blocks = (count: number, load: BlockLoad): void => {
    for (let block = 0; block < count; block++) real.offers.onBlock(load, true);
  };
  return { real, blocks };
}

test('a slow backlog of IBC transactions holds back only its own repeats', () => {
  const backlog = [0, 1, 2, 3].map(ibc);
  const { real, blocks } = mempoolOf([...backlog, transfer(0)]);
  for (const { replayKey } of backlog.slice(0, 3)) {
    real.removeCommitted(replayKey, 0);
    blocks(1, 'has_room');
  }
  assert.deepEqual(real.dueForOffer(), [4]);
  blocks(3, 'has_room');
  assert.deepEqual(real.dueForOffer(), [3, 4]);
});

test('full blocks do not delay the repeat of evidence, and strand no transfer', () => {
  const { real, blocks } = mempoolOf([transfer(0), prepareTransaction(doubleSign(testKey(2), 1n, 100n))]);
  blocks(3, 'full');
  assert.deepEqual(real.dueForOffer(), [1]);
  blocks(45, 'full');
  assert.deepEqual(real.dueForOffer(), [0, 1]);
});

test('an unfunded transaction is not repeated', () => {
  const { real, blocks } = mempoolOf([0, 1].map(transfer), 1n);
  blocks(3, 'empty');
  assert.deepEqual(real.dueForOffer(), [0]);
  assert.deepEqual(real.journaledAmongFirst(2), { funded: [0], unfunded: [1] });
});

test('a backlog is offered in turn even if its first part is due again before the rest was sent', () => {
  const { real, blocks } = mempoolOf([0, 1, 2].map(transfer));
  const offerOne = (): number[] => {
    blocks(24, 'empty');
    let left = 1;
    return real.offers.offer(real.dueForOffer(), () => left-- > 0);
  };
  assert.deepEqual(Array.from({ length: 4 }, offerOne), [[0], [1], [2], [0]]);
});
