import assert from 'node:assert/strict';
import { test } from 'node:test';
import { actorMessageOf, doubleSign, stakeOf } from '#actors/pocket/utility/testing/chain.ts';
import { changeOf, sendOf, testKey } from '#actors/pocket/utility/testing/fixtures.ts';
import { approve, policyOf, propose, TestGroup } from '#actors/pocket/utility/testing/groups.ts';
import {
  A,
  ALICE,
  B,
  BOB,
  delegateOf,
  HolderChain,
  OWNER,
  POKT,
  profileOf,
  redelegateOf,
  submitOf,
  undelegateOf,
  voteOf,
  withdrawOf,
} from '#actors/pocket/utility/testing/holders.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { commissionAt } from '#chain/state/delegation/profile.ts';
import { POOL_PROPOSER_REWARD, POOL_VALIDATOR_STAKE } from '#chain/state/pools.ts';
import { prepareTransaction } from '../prepared-transaction.ts';

const STAKE = 15_000n * POKT;

/** After block 1, in which Alice delegates 100 POKT to A. */
function delegated(params: Record<string, string> = {}): HolderChain {
  const chain = new HolderChain(params);
  assert.equal(chain.run(profileOf(A, 1_000), profileOf(B), delegateOf(ALICE, A, 100n * POKT)), 'ok ok ok');
  return chain;
}

const slashA = (chain: HolderChain) =>
  chain.next({ transactions: [prepareTransaction(doubleSign(A, chain.height, 8n))] });

/** What Alice gets when Bob withdraws for her. */
function withdrawn(chain: HolderChain): bigint {
  const before = chain.balance(ALICE);
  assert.equal(chain.run(withdrawOf(ALICE, A, BOB)), 'ok');
  return chain.balance(ALICE) - before;
}

test('only the output address sets a profile, which opens the validator to delegations', () => {
  const chain = new HolderChain();
  assert.equal(chain.run(profileOf(BOB), stakeOf(BOB, POKT, { output: OWNER })), 'ACTOR_UNKNOWN ok');
  assert.equal(chain.run(profileOf(BOB), delegateOf(ALICE, BOB, POKT)), 'TX_SIGNER_INVALID DELEGATION_CLOSED');
  const before = chain.stateBytes;
  assert.equal(chain.run(profileOf(BOB, 0, OWNER), delegateOf(ALICE, BOB, POKT)), 'ok ok');
  assert.equal(chain.stateBytes - before, 1_024 + 4_096 + 256 + 512);
});

test('a rise of the commission is limited and delayed, and a cut applies at once', () => {
  const chain = delegated();
  const rates = (...heights: bigint[]) => heights.map((height) => commissionAt(chain.record('profile', A)!, height));
  assert.equal(
    chain.run(profileOf(A, 1_101), profileOf(A, 1_100), profileOf(A, 1_200)),
    'COMMISSION_RISE ok COMMISSION_RISE',
  );
  chain.run(profileOf(A, 1_100));
  assert.deepEqual(rates(6n, 7n), [1_000, 1_100], 'the same value keeps the rise');
  chain.run(profileOf(A, 1_050));
  assert.deepEqual(rates(8n, 9n), [1_000, 1_050], 'another value waits again');
  assert.equal(chain.to(8n).run(profileOf(A, 1_150)), 'ok');
  chain.run(profileOf(A, 900));
  assert.deepEqual(rates(10n, 99n), [900, 900]);
});

test('both rewards are shared by stake, less the commission', () => {
  const pools = [{ address: toHex(POOL_PROPOSER_REWARD), amount: '1000000' }];
  const chain = new HolderChain({ proposer_percentage_of_fees: '100' }, { pools });
  const before = chain.balance(A);
  chain.run(profileOf(A, 1_000), delegateOf(ALICE, A, STAKE));
  assert.equal(chain.worth(ALICE, A) - STAKE, 9_000n + 45_000n);
  assert.equal(chain.balance(A) - before, -10_000n + 11_000n + 55_000n);
});

test('a refused message changes no record', () => {
  const chain = delegated().to(2n);
  for (const [code, message] of [
    ['ACTOR_UNKNOWN', delegateOf(ALICE, BOB, POKT)],
    ['DELEGATION_TOO_SMALL', delegateOf(ALICE, A, POKT - 1n)],
    ['INSUFFICIENT_FUNDS', delegateOf(BOB, A, chain.balance(BOB))],
    ['DELEGATION_UNKNOWN', undelegateOf(ALICE, B)],
    ['DELEGATION_EXCEEDED', undelegateOf(ALICE, A, 100n * POKT + 1n)],
    ['DELEGATION_TOO_SMALL', undelegateOf(ALICE, A, 99n * POKT + 1n)],
    ['DELEGATION_TOO_SMALL', redelegateOf(ALICE, A, B, POKT)],
    ['ACTOR_UNKNOWN', redelegateOf(ALICE, A, BOB)],
    ['DELEGATION_UNKNOWN', withdrawOf(BOB, A)],
    ['NOTHING_TO_WITHDRAW', withdrawOf(ALICE, A)],
  ] as const) {
    const { receipts, changes } = chain.execute({ transactions: [chain.signed(message)] }).result;
    assert.deepEqual([receipts[0]!.error.split(':')[0], changes.values], [code, []]);
  }
});

test('a delegator has at most 16 positions of 7 entries', () => {
  const chain = delegated();
  const more = Array.from({ length: 15 }, (_, i) => testKey(20 + i));
  chain.run(
    ...more.flatMap((key) => [
      stakeOf(key, 1n, { output: BOB, signer: BOB }),
      profileOf(key, 0, BOB),
      delegateOf(ALICE, key, POKT),
    ]),
  );
  assert.equal(chain.record('delegator', ALICE)!.positions.length, 16);
  assert.equal(chain.run(delegateOf(ALICE, B, POKT), delegateOf(ALICE, A, POKT)), 'DELEGATIONS_TOO_MANY ok');
  assert.equal(chain.run(...Array(8).fill(undelegateOf(ALICE, A, 1n))), `${'ok '.repeat(7)}UNBONDINGS_TOO_MANY`);
});

test('from version 6, a full exit adds an eighth entry, which closes the position until a withdrawal', () => {
  const [part, entry] = [undelegateOf(ALICE, A, 1n), delegateOf(ALICE, A, 100n * POKT)];
  const exhausted = (protocol_version: number): HolderChain => {
    const chain = new HolderChain({}, { protocol_version });
    chain.run(profileOf(A), profileOf(B), entry, delegateOf(ALICE, B, 100n * POKT), ...Array(7).fill(part));
    return chain;
  };
  for (const exit of [undelegateOf(ALICE, A), undelegateOf(ALICE, A, 100n * POKT - 7n), redelegateOf(ALICE, A, B)]) {
    assert.equal(exhausted(5).run(exit), 'UNBONDINGS_TOO_MANY');
    const chain = exhausted(6);
    assert.equal(chain.run(part, exit), 'UNBONDINGS_TOO_MANY ok');
    assert.equal(chain.run(entry, redelegateOf(ALICE, B, A)), 'UNBONDINGS_TOO_MANY UNBONDINGS_TOO_MANY');
    assert.equal(withdrawn(chain.to(9n)), 7n);
    assert.equal(chain.run(entry), 'ok');
  }
});

test('an entry is released after its epoch and the unstaking period, and evidence reaches it until then', () => {
  for (const [slashHeight, paid] of [
    [13n, 95n],
    [14n, 100n],
  ] as const) {
    const chain = delegated();
    chain.run(undelegateOf(ALICE, A));
    assert.deepEqual(chain.to(12n).check(withdrawOf(ALICE, A)), [441]);
    slashA(chain.to(slashHeight - 1n));
    assert.equal(withdrawn(chain), paid * POKT);
    assert.deepEqual([chain.record('delegator', ALICE), chain.record('bond', A)!.positions], [undefined, 0]);
  }
});

test('stake that leaves after a slash does not bear it again, and none can join', () => {
  const chain = delegated();
  slashA(chain);
  assert.equal(chain.run(delegateOf(BOB, A, POKT), redelegateOf(ALICE, A, B)), 'VALIDATOR_SLASHED ok');
  assert.deepEqual([withdrawn(chain.to(13n)), chain.worth(ALICE, B)], [4_750_000n, 90_250_000n]);
});

test('downtime slashes the bond of a validator that the block does not name, and no entry', () => {
  const chain = delegated({ validator_epoch_blocks: '100' });
  chain.run(delegateOf(BOB, B, 200n * POKT), undelegateOf(BOB, B, 100n * POKT));
  assert.deepEqual(chain.execute({}).view.stakes!.bonds.keys, [A.hex], "an ordinary block reads the proposer's bond");
  chain.view = {
    ...chain.view,
    validators: new Map(chain.view.validators).set(B.hex, { ...chain.validator(B), missedBlocks: 499n }),
  };
  chain.next({ absent: [B] });
  assert.deepEqual([chain.worth(BOB, B), chain.record('bond', B)!.slashes], [99n * POKT, []]);
});

test('after a payout everything is due at once, and the key is free when the last position is gone', () => {
  const chain = delegated();
  assert.equal(chain.run(actorMessageOf('Unstake', A), delegateOf(BOB, A, POKT)), 'ok ACTOR_STATUS');
  assert.equal(chain.to(9n).run(undelegateOf(ALICE, A, POKT)), 'ok');
  assert.equal(chain.record('profile', A), undefined);
  assert.equal(chain.run(stakeOf(A, POKT), undelegateOf(ALICE, A)), 'VALIDATOR_RETIRED ACTOR_UNKNOWN');
  assert.deepEqual(chain.to(13n).view.epoch!.delegated, []);
  assert.equal(withdrawn(chain), 100n * POKT);
  assert.deepEqual([chain.record('bond', A), chain.pool(POOL_VALIDATOR_STAKE)], [undefined, STAKE]);
  assert.equal(chain.run(stakeOf(A, POKT)), 'ok');
});

test('where a share is worth many uPOKT, no message rounds to no share', () => {
  const chain = delegated({ minimum_delegation: '1' });
  const { bond, delegator } = chain.source.state.records;
  bond.set(A.hex, { ...bond.get(A.hex)!, shares: 1n });
  delegator.set(ALICE.hex, {
    ...delegator.get(ALICE.hex)!,
    positions: [{ validator: A.address, shares: 1n, entries: [] }],
  });
  assert.equal(
    chain.run(delegateOf(BOB, A, 1n), undelegateOf(ALICE, A, 1n), undelegateOf(ALICE, A)),
    'DELEGATION_CLOSED DELEGATION_TOO_SMALL ok',
  );
});

test('in a full state, a validator without a bond votes, and a group votes and leaves', () => {
  const chain = new HolderChain();
  const group = new TestGroup(ALICE, policyOf([ALICE, BOB], 2));
  const pass = (id: bigint, message: Parameters<typeof propose>[1]) =>
    chain.run(propose(ALICE, message), approve(BOB, id, message));
  chain.run(profileOf(A), group.creation, sendOf(ALICE, group.address, POKT));
  assert.equal(pass(1n, delegateOf(group, A, POKT)), 'ok ok');
  chain.run(changeOf('max_state_bytes', 4_096, OWNER));
  assert.equal(chain.run(delegateOf(BOB, A, POKT), submitOf(BOB), voteOf(B, 1n, 'no', B)), 'STATE_FULL ok ok');
  const vote = voteOf(group, 1n, 'yes');
  assert.equal(chain.run(propose(ALICE, vote), propose(ALICE, vote), approve(BOB, 2n, vote)), 'ok STATE_FULL ok');
  assert.equal(pass(3n, undelegateOf(group, A)), 'ok ok');
  chain.to(17n);
  assert.equal(pass(4n, withdrawOf(group, A)), 'ok ok');
  assert.equal(chain.balance(group), POKT);
});

test("a group's proposal to vote is free only in a full state, and up to 64 MiB above its limit", () => {
  const [limit, overdraft] = [2 ** 30, 64 * 2 ** 20];
  const group = new TestGroup(ALICE, policyOf([ALICE, BOB], 2));
  const outcomeAt = (stateBytes: number): string => {
    const chain = new HolderChain({ max_state_bytes: String(limit) }, { groups: [group.entry] });
    Object.defineProperty(chain, 'stateBytes', { value: stateBytes });
    const balance = chain.balance(ALICE);
    const result = chain.run(propose(ALICE, voteOf(group, 1n, 'yes', A)));
    return balance - chain.balance(ALICE) > 20_000n ? 'charged' : result;
  };
  const sizes = [limit / 2 + 1, limit - 4_096, limit - 4_095, limit + overdraft - 1, limit + overdraft];
  assert.deepEqual(sizes.map(outcomeAt), ['charged', 'charged', 'ok', 'ok', 'STATE_FULL']);
});
