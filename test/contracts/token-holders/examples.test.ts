import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  delegateOf,
  POKT,
  redelegateOf,
  undelegateOf,
  voteOf,
  withdrawOf,
} from '#actors/pocket/utility/testing/holders.ts';
import { doubleSignOf } from '#test/simulators/ledger/world/transactions.ts';
import { CAST, ExampleChain } from './example-chain.ts';

const { A, B, C, alice, bob, carol } = CAST;

function threeValidators(params: Record<string, string> = {}): ExampleChain {
  const chain = new ExampleChain(params);
  for (const validator of [A, B, C]) chain.stake(validator, 20_000n * POKT);
  return chain;
}

test('a reward is divided by stake, less the commission, and raises the price of a share', () => {
  const chain = threeValidators();
  chain.run(delegateOf(alice, A, 60_000n * POKT));
  const balance = chain.balance(A);
  chain.commit(chain.reward(A, 1_000_003n));
  assert.equal(chain.bond(A).tokens, 60_000n * POKT + 675_001n);
  assert.equal(chain.balance(A), balance + 325_002n);
  chain.run(delegateOf(bob, A, 3_000_000n));
  assert.equal(chain.position(bob, A).shares, 2_999_966_250_329_684n);
  assert.equal(chain.worth(bob, A), 2_999_999n);
});

test('evidence takes the same from a delegator that stays, one that leaves and one that moves first', () => {
  const chain = threeValidators();
  chain.run(...[alice, bob, carol].map((key) => delegateOf(key, A, 1_000n * POKT)));
  const balance = chain.balance(bob);
  chain.goTo(2_000n);
  chain.run(undelegateOf(bob, A), redelegateOf(carol, A, B), undelegateOf(carol, B));
  assert.equal(chain.position(bob, A).entries[0]!.release, 3_631_201n);
  chain.run(doubleSignOf(A, 1_500n));
  chain.goTo(3_631_201n);
  assert.throws(() => chain.run(withdrawOf(bob, A)), { code: 'NOTHING_TO_WITHDRAW' });
  chain.run(withdrawOf(bob, A), withdrawOf(carol, A), withdrawOf(carol, B));
  const left = [chain.worth(alice, A), chain.balance(bob) - balance, chain.balance(carol) - balance];
  assert.deepEqual(left, Array(3).fill(950n * POKT));
});

test('after a slash of 100 %, delegating fails, also when its cover has ended', () => {
  const chain = threeValidators({ double_sign_burn_percentage: '100' });
  chain.run(delegateOf(alice, A, 1_000n * POKT));
  chain.run(doubleSignOf(A, chain.height));
  assert.equal(chain.worth(alice, A), 0n);
  for (const height of [chain.height, 101_000n]) {
    chain.goTo(height);
    assert.throws(() => chain.run(delegateOf(bob, A, POKT)), { code: 'ACTOR_STATUS' });
  }
});

function outcomeOf(chain: ExampleChain): string {
  const { votes, hasPassed, isReturned } = chain.tally();
  const figures = `${votes.yes / POKT} to ${votes.no / POKT} of ${votes.total / POKT}`;
  return `${hasPassed ? 'passes' : 'fails'} ${figures}, deposit ${isReturned ? 'returned' : 'burned'}`;
}

function votingChain(): ExampleChain {
  const chain = threeValidators();
  chain.run(delegateOf(alice, A, 30_000n * POKT), delegateOf(bob, A, 10_000n * POKT));
  chain.submit();
  return chain;
}

test('a validator votes for its delegators, unless they vote', () => {
  const chain = votingChain();
  chain.run(voteOf(A, 1n, 'yes', A), voteOf(B, 1n, 'no', B));
  assert.equal(outcomeOf(chain), 'passes 60000 to 20000 of 100000, deposit returned');
  chain.run(voteOf(alice, 1n, 'no'));
  assert.equal(outcomeOf(chain), 'fails 30000 to 50000 of 100000, deposit burned');
});

test('exactly the quorum is enough', () => {
  const chain = votingChain();
  chain.run(voteOf(B, 1n, 'yes', B), voteOf(C, 1n, 'yes', C));
  assert.equal(outcomeOf(chain), 'passes 40000 to 0 of 100000, deposit returned');
  chain.run(delegateOf(carol, A, POKT));
  assert.equal(outcomeOf(chain), 'fails 40000 to 0 of 100001, deposit burned');
});
