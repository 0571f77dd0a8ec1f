import assert from 'node:assert/strict';
import { test } from 'node:test';
import { actorMessageOf, editOf } from '#actors/pocket/utility/testing/chain.ts';
import { changeOf, sendOf, testKey } from '#actors/pocket/utility/testing/fixtures.ts';
import { approve, policyOf, propose, TestGroup } from '#actors/pocket/utility/testing/groups.ts';
import {
  A,
  ALICE,
  B,
  BOB,
  batchMessageOf,
  delegateOf,
  executionOf,
  HolderChain,
  OWNER,
  POKT,
  profileOf,
  REFERENDUM,
  submitOf,
  undelegateOf,
  voteOf,
  withdrawOf,
} from '#actors/pocket/utility/testing/holders.ts';
import { findHaltReason } from '#chain/activation/halt.ts';
import { pendingUpgrade } from '#chain/governance/protocol-state.ts';
import { LATEST_VERSION } from '#chain/governance/versions.ts';
import { POOL_DAO, POOL_VALIDATOR_STAKE } from '#chain/state/pools.ts';
import type { GovernanceMessage } from '#chain/transactions/messages.ts';

const COUNCIL = new TestGroup(OWNER, policyOf([ALICE, BOB], 2));
const FEE_CHANGE = changeOf('message_send_fee', 7, REFERENDUM);

function upgradeAt(height: bigint): GovernanceMessage {
  return { type: 'utility.MessageUpgrade', version: LATEST_VERSION + 1, height, signer: REFERENDUM.address };
}

/** A group hands over everything, and these messages pass. The next block, 25, is the first that can execute them. */
function passed(messages: GovernanceMessage[]): HolderChain {
  const chain = new HolderChain({ acl_owner: COUNCIL.hex }, { groups: [COUNCIL.entry] });
  const handover = { type: 'utility.MessageOwners', owner: REFERENDUM.address, signer: COUNCIL.address } as const;
  assert.equal(
    chain.run(submitOf(ALICE, messages), propose(ALICE, handover), approve(BOB, 1n, handover)),
    'NOT_OWNER ok ok',
  );
  assert.equal(
    chain.run(submitOf(ALICE, messages), voteOf(A, 1n, 'yes', A), propose(ALICE, handover)),
    'ok ok NOT_OWNER',
  );
  return chain.to(24n);
}

test('a referendum upgrades a network that a group has handed over', () => {
  const messages = [FEE_CHANGE, upgradeAt(30n)];
  const chain = passed(messages);
  assert.equal(chain.run(executionOf(BOB, 1n, messages)), 'ok');
  assert.equal(chain.params.get('message_send_fee'), '7');
  assert.deepEqual(pendingUpgrade(chain.params), { version: LATEST_VERSION + 1, height: 30n });
  // This software lacks that version, so the upgrade stops it.
  const haltAt = (height: bigint) => findHaltReason(chain.params, height, { relaysFrom: null, skipUpgrades: [] })?.code;
  assert.deepEqual([29n, 30n].map(haltAt), [undefined, 'UPGRADE_NEEDED']);
});

test('if the second message of a referendum fails, the first is undone', () => {
  const messages = [FEE_CHANGE, upgradeAt(20n)];
  const chain = passed(messages);
  const { params } = chain;
  assert.equal(chain.run(executionOf(BOB, 1n, messages)), 'ACTIVATION_HEIGHT_INVALID');
  assert.deepEqual(chain.params, params);
  assert.ok(chain.referendum(1n));
});

test('a batch whose last transfer fails changes only the fee', () => {
  const chain = new HolderChain();
  chain.run(submitOf(ALICE));
  const messages = [
    sendOf(B, testKey(9).address, POKT),
    editOf(B, 16_000n * POKT),
    profileOf(B),
    delegateOf(B, B, 5n * POKT),
    voteOf(B, 1n, 'yes'),
    undelegateOf(B, B, POKT),
    actorMessageOf('Unstake', B),
  ];
  assert.deepEqual(chain.check(batchMessageOf(B, messages)), [0]);
  const batch = batchMessageOf(B, [...messages, sendOf(B, ALICE.address, chain.balance(B))]);
  const { receipts, changes } = chain.execute({ transactions: [chain.signed(batch)] }).result;
  assert.match(receipts[0]!.error, /^INSUFFICIENT_FUNDS: message 7: /);
  const fee = 8n * 10_000n;
  assert.deepEqual(changes, {
    accounts: [{ address: B.address, amount: chain.balance(B) - fee }],
    pools: [{ address: POOL_DAO, amount: chain.pool(POOL_DAO) + fee }],
    actors: [],
    removedActors: [],
    values: [],
  });
});

test('in a full state, a delegator can vote and leave for the fees alone', () => {
  const chain = new HolderChain();
  const [balance, pool] = [chain.balance(ALICE), chain.pool(POOL_VALIDATOR_STAKE)];
  assert.equal(
    chain.run(profileOf(A), delegateOf(ALICE, A, 5n * POKT), changeOf('max_state_bytes', 4_096, OWNER)),
    'ok ok ok',
  );
  assert.equal(chain.run(delegateOf(BOB, A, POKT), submitOf(BOB), voteOf(B, 1n, 'no', B)), 'STATE_FULL ok ok');
  assert.equal(chain.run(voteOf(ALICE, 1n, 'yes'), undelegateOf(ALICE, A, POKT), undelegateOf(ALICE, A)), 'ok ok ok');
  assert.equal(chain.to(22n).run(withdrawOf(ALICE, A)), 'ok');
  assert.deepEqual([chain.balance(ALICE), chain.pool(POOL_VALIDATOR_STAKE)], [balance - 5n * 10_000n, pool]);
});
