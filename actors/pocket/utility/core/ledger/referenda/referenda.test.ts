import assert from 'node:assert/strict';
import { test } from 'node:test';
import { changeOf, testKey } from '#actors/pocket/utility/testing/fixtures.ts';
import {
  A,
  ALICE,
  B,
  BOB,
  delegateOf,
  executionOf,
  HolderChain,
  OWNER,
  POKT,
  profileOf,
  REFERENDUM,
  redelegateOf,
  submitOf,
  voteOf,
} from '#actors/pocket/utility/testing/holders.ts';
import { SHARES_PER_UPOKT } from '#chain/state/delegation/shares.ts';
import type { GovernanceMessage } from '#chain/transactions/messages.ts';

const NEW_FEE = changeOf('message_send_fee', 7, REFERENDUM);
const GRANTEE = testKey(30);

function grantOf(amount: bigint): GovernanceMessage {
  return {
    type: 'utility.MessageDaoTreasury',
    action: 'send',
    to: GRANTEE.address,
    amount,
    signer: REFERENDUM.address,
  };
}

/** Block 1 hands the network over and submits. The vote ends with block 21, and blocks 24 to 43 can execute. */
function submitted(...messages: GovernanceMessage[]): HolderChain {
  const chain = new HolderChain();
  const handover = { type: 'utility.MessageOwners', signer: OWNER.address, owner: REFERENDUM.address } as const;
  assert.equal(chain.run(handover, profileOf(A), profileOf(B), submitOf(BOB, messages)), 'ok ok ok ok');
  return chain;
}

function passed(...messages: GovernanceMessage[]): HolderChain {
  const chain = submitted(...messages);
  chain.run(voteOf(A, 1n, 'yes', A));
  return chain.to(21n);
}

test('a submission needs authority, a free place, and a deposit that doubles', () => {
  const chain = new HolderChain();
  assert.equal(
    chain.run(submitOf(BOB, [NEW_FEE]), submitOf(BOB, [], POKT), submitOf(BOB, [], POKT)),
    'NOT_OWNER ok DEPOSIT_TOO_LOW',
  );
  assert.equal(chain.run(...Array(16).fill(submitOf(BOB))), `${'ok '.repeat(15)}REFERENDA_FULL`);
  assert.equal(chain.referendum(16n)!.deposit, 32_768n * POKT);
  const [receipt] = chain.to(22n).next({ transactions: [chain.signed(submitOf(BOB, [], POKT))] });
  assert.equal(receipt!.error, 'referendum-17');
});

test('validators vote for three quarters of the period, and delegators to its end', () => {
  const chain = submitted(NEW_FEE);
  assert.equal(
    chain.run(voteOf(ALICE, 1n, 'no'), voteOf(ALICE, 1n, 'no', A), voteOf(A, 2n, 'no', A)),
    'DELEGATION_UNKNOWN TX_SIGNER_INVALID REFERENDUM_UNKNOWN',
  );
  assert.equal(chain.to(15n).run(voteOf(A, 1n, 'yes', A)), 'ok');
  assert.equal(chain.run(voteOf(B, 1n, 'no', B)), 'VOTING_CLOSED');
  chain.run(delegateOf(ALICE, A, POKT), delegateOf(BOB, A, 2n * POKT));
  assert.equal(chain.to(20n).run(voteOf(ALICE, 1n, 'no')), 'ok');
  assert.deepEqual(chain.referendum(1n)!.result, { yes: 15_002n * POKT, no: POKT, abstain: 0n, total: 30_003n * POKT });
  assert.equal(chain.run(voteOf(BOB, 1n, 'no')), 'VOTING_CLOSED');
});

test('a vote replaces the earlier one, follows the stake, and is dropped by the first write after its end', () => {
  const chain = submitted();
  chain.run(delegateOf(ALICE, A, 60n * POKT), voteOf(ALICE, 1n, 'no'), voteOf(ALICE, 1n, 'abstain'));
  chain.run(delegateOf(ALICE, A, 40n * POKT), redelegateOf(ALICE, A, B));
  assert.deepEqual(chain.record('bond', A)!.votes, []);
  assert.deepEqual(chain.record('bond', B)!.votes, [
    { id: 1n, option: null, yes: 0n, no: 0n, abstain: 95n * POKT * SHARES_PER_UPOKT },
  ]);
  chain.to(21n).run(delegateOf(ALICE, B, POKT));
  assert.deepEqual([chain.record('bond', B)!.votes, chain.record('delegator', ALICE)!.votes], [[], []]);
});

test('the deposit returns with a quorum of yes, and only a passed referendum with messages stays', () => {
  for (const [a, b, messages, refund, stays] of [
    ['yes', 'abstain', [NEW_FEE], POKT, true],
    ['yes', 'yes', [], POKT, false],
    ['yes', 'no', [NEW_FEE], POKT, false],
    ['no', 'abstain', [NEW_FEE], 0n, false],
  ] as const) {
    const chain = submitted(...messages);
    const [balance, supply] = [chain.balance(BOB), chain.supply];
    chain.run(voteOf(A, 1n, a, A), voteOf(B, 1n, b, B));
    chain.to(21n);
    assert.deepEqual([chain.balance(BOB) - balance, supply - chain.supply], [refund, POKT - refund]);
    assert.equal(chain.referendum(1n) !== undefined, stays);
  }
});

test('a referendum keeps the terms that its block began with', () => {
  const chain = new HolderChain();
  const changes = [changeOf('referendum_quorum', 67, OWNER), changeOf('referendum_blocks', 99, OWNER)];
  assert.equal(chain.run(...changes, submitOf(BOB), voteOf(A, 1n, 'yes', A)), 'ok ok ok ok');
  assert.equal(chain.balance(BOB) + POKT, chain.to(21n).balance(BOB));
});

test('anyone executes the same messages once, after the delay', () => {
  const messages = [NEW_FEE, grantOf(5n)];
  const chain = passed(...messages).to(22n);
  const execution = executionOf(ALICE, 1n, messages);
  assert.equal(chain.run(execution), 'REFERENDUM_NOT_EXECUTABLE');
  assert.equal(
    chain.execute({ transactions: [chain.signed(execution)] }).result.receipts[0]!.error,
    `payee-${GRANTEE.hex}`,
  );
  const others = [[NEW_FEE], [NEW_FEE, grantOf(6n)]].map((list) => executionOf(ALICE, 1n, list));
  assert.equal(chain.run(...others, execution, execution), 'PROPOSAL_MISMATCH PROPOSAL_MISMATCH ok REFERENDUM_UNKNOWN');
  assert.deepEqual([chain.params.get('message_send_fee'), chain.balance(GRANTEE)], ['7', 5n]);
});

test('a failed execution is undone, and can be retried once a block until it expires', () => {
  const messages = [NEW_FEE, grantOf(5n), grantOf(9n * POKT)];
  const chain = passed(...messages).to(41n);
  const execution = executionOf(ALICE, 1n, messages);
  assert.equal(chain.run(execution, execution), 'DAO_FUNDS_INSUFFICIENT REFERENDUM_NOT_EXECUTABLE');
  assert.deepEqual([chain.params.get('message_send_fee'), chain.balance(GRANTEE)], ['10000', 0n]);
  assert.equal(chain.run(execution), 'DAO_FUNDS_INSUFFICIENT');
  assert.equal(chain.run(execution), 'REFERENDUM_UNKNOWN');
});

test('an execution reads the group that it makes an owner, which must exist', () => {
  const owner = REFERENDUM.address.with(19, 1);
  const messages = [{ type: 'utility.MessageOwners', signer: REFERENDUM.address, owner } as const];
  assert.equal(
    passed(...messages)
      .to(23n)
      .run(executionOf(ALICE, 1n, messages)),
    'PARAM_VALUE_INVALID',
  );
});
