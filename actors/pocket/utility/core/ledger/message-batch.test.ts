import assert from 'node:assert/strict';
import { test } from 'node:test';
import { POOL_DAO } from '#chain/state/pools.ts';
import { thirdPartiesOf } from '#chain/transactions/receipts.ts';
import { stakeOf } from '../../testing/chain.ts';
import { sendOf, testKeys, upgradeOf } from '../../testing/fixtures.ts';
import { policyOf, propose, revoke, TestGroup } from '../../testing/groups.ts';
import {
  A,
  ALICE,
  BOB,
  batchMessageOf,
  delegateOf,
  HolderChain,
  POKT,
  profileOf,
  submitOf,
  voteOf,
} from '../../testing/holders.ts';
import { blockLimits } from '../../testing/mempool.ts';
import { ServiceChain } from '../../testing/service-chain.ts';
import { GOVERNOR } from '../../testing/service-network.ts';
import { BlockSpace } from './block-space.ts';
import { costOf } from './ledger.ts';

const FEE = 10_000n;
const [X, Y] = testKeys(30, 31);
const LARGEST = batchMessageOf(ALICE, Array(64).fill(sendOf(ALICE, BOB.address)));

test('a batch runs in order, or changes only the fee and names the message that failed', () => {
  const chain = new HolderChain();
  chain.run(submitOf(BOB));
  const steps = [
    stakeOf(ALICE, POKT),
    profileOf(ALICE),
    delegateOf(ALICE, ALICE, POKT),
    voteOf(ALICE, 1n, 'yes'),
    sendOf(ALICE, X.address),
  ];
  const failing = batchMessageOf(ALICE, [...steps, delegateOf(ALICE, A, POKT)]);
  const { receipts, changes } = chain.execute({ transactions: [chain.signed(failing)] }).result;
  assert.match(receipts[0]!.error, /^DELEGATION_CLOSED: message 5: /);
  assert.deepEqual(
    [changes.values, changes.actors, changes.accounts.map(({ amount }) => amount)],
    [[], [], [chain.balance(ALICE) - 6n * FEE]],
  );
  assert.equal(chain.run(batchMessageOf(ALICE, steps)), 'ok');
  assert.deepEqual([chain.worth(ALICE, ALICE), chain.balance(X)], [POKT, 1n]);
});

test('its receipt names each payee once, also when a group pays', () => {
  const chain = new HolderChain();
  const group = new TestGroup(ALICE, policyOf([ALICE], 1));
  chain.run(group.creation, sendOf(ALICE, group.address, POKT));
  const payroll = (by: { address: Uint8Array }) =>
    batchMessageOf(
      by,
      [X, Y, X, by].map((to) => sendOf(by, to.address)),
    );
  for (const message of [payroll(ALICE), propose(ALICE, payroll(group))]) {
    const [receipt] = chain.next({ transactions: [chain.signed(message)] });
    assert.deepEqual(thirdPartiesOf({ ...receipt!, index: 0 }), [X.address, Y.address]);
  }
  assert.equal(chain.balance(X), 4n);
});

test('its messages meet the rules of single ones', () => {
  const chain = new HolderChain();
  for (const [code, message] of [
    ['TX_RECIPIENT_POOL', sendOf(ALICE, POOL_DAO)],
    ['TX_SIGNER_INVALID', stakeOf(BOB, POKT, { signer: ALICE })],
    ['TX_SERVICE_URL_INVALID', { ...stakeOf(ALICE, POKT), actorType: 1, serviceUrl: '\n' }],
  ] as const) {
    assert.throws(() => chain.check(batchMessageOf(ALICE, [sendOf(ALICE, X.address), message])), { code });
  }
});

test('the mempool reserves the fees and amounts of a batch, a delegation and a deposit', () => {
  const chain = new HolderChain();
  const costs = [LARGEST, delegateOf(ALICE, A, 5n), submitOf(ALICE, [], 7n)].map((one) =>
    costOf(chain.signed(one), chain.rules),
  );
  assert.deepEqual(costs, [64n * (FEE + 1n), FEE + 5n, FEE + 7n]);
});

test("each of its messages counts towards a block's transactions", () => {
  const chain = new HolderChain();
  const batch = chain.signed(LARGEST);
  assert.throws(() => chain.execute({ transactions: Array(157).fill(batch) }), { code: 'BLOCK_TOO_LARGE' });
  const space = new BlockSpace(blockLimits({ transactions: 127 }));
  space.take(1, batch);
  assert.deepEqual([space.fit(1, batch), space.fit(1, null)], ['full', 'fits']);
  assert.equal(new BlockSpace(blockLimits({ transactions: 1 })).fit(1, batch), 'fits');
});

test('batches, delegation and referenda are unknown, also to groups, until the first block of version 5', () => {
  const chain = new ServiceChain({}, { protocol_version: 4 });
  const group = new TestGroup(ALICE, policyOf([ALICE], 1));
  const novelties = (by: { address: Uint8Array }) => [
    batchMessageOf(by, [sendOf(by, X.address), sendOf(by, Y.address)]),
    profileOf(by),
    submitOf(by),
  ];
  chain.do(upgradeOf(5, 10n, GOVERNOR), group.creation, stakeOf(ALICE, 15_000n * POKT));
  chain.to(8n);
  for (const message of [
    ...novelties(ALICE),
    ...novelties(group).flatMap((one) => [propose(ALICE, one), revoke(ALICE, 1n, one)]),
  ]) {
    assert.throws(() => chain.check(message), { code: 'TX_UNKNOWN_MESSAGE' });
  }
  assert.deepEqual(chain.to(9n).do(...novelties(ALICE), delegateOf(BOB, ALICE, 100n * POKT)), [0, 0, 0, 0]);
  assert.equal(chain.view.epoch!.delegated.length, 1);
});
