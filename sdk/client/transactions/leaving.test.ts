import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  A,
  ALICE,
  B,
  BOB,
  delegateOf,
  HolderChain,
  POKT,
  profileOf,
  redelegateOf,
  undelegateOf,
  withdrawOf,
} from '#actors/pocket/utility/testing/holders.ts';
import { countStepsToLeave, isNearlyAll } from './leaving.ts';

test('leaving takes two steps for each delegation, and one for unbonding tokens', () => {
  const bonded = { validator: A.hex, shares: 1n, validatorStatus: 'active' } as const;
  const [unbonding, retired] = [
    { ...bonded, shares: 0n },
    { ...bonded, validatorStatus: 'retired' as const },
  ];
  const cases = [
    [[], [], 0n],
    [[retired], [], 1n],
    [[bonded], [delegateOf(ALICE, A, POKT)], 2n],
    [[bonded], [delegateOf(ALICE, B, POKT)], 4n],
    [[bonded], [undelegateOf(ALICE, A, POKT)], 2n],
    [[bonded], [undelegateOf(ALICE, A)], 1n],
    [[bonded], [redelegateOf(ALICE, A, B)], 3n],
    [[bonded], [withdrawOf(ALICE, A)], 2n],
    [[unbonding], [withdrawOf(ALICE, A)], 0n],
    [[unbonding], [withdrawOf(BOB, A, ALICE)], 1n],
  ] as const;
  for (const [index, [positions, planned, steps]] of cases.entries())
    assert.equal(countStepsToLeave(positions, planned), steps, `case ${index}`);
});

test('an amount is nearly all exactly if the ledger refuses its rest', () => {
  const params = new Map([['minimum_delegation', String(POKT)]]);
  const value = 100n * POKT;
  for (const rest of [1n, POKT - 1n, POKT, 2n * POKT, -1n]) {
    const chain = new HolderChain();
    chain.run(profileOf(A), delegateOf(ALICE, A, value));
    const isRefused = chain.run(undelegateOf(ALICE, A, value - rest)) === 'DELEGATION_TOO_SMALL';
    assert.equal(isNearlyAll(value - rest, value, params), isRefused, `a rest of ${rest}`);
  }
  assert.ok(isNearlyAll(value, value, params));
});
