import assert from 'node:assert/strict';
import { test } from 'node:test';
import { toHex } from '../encoding/hex.ts';
import { FIRST_OPEN_ROUND, scheduledLeader } from './leader-schedule.ts';
import { leaderOf, MAX_VALIDATORS, type ValidatorSet, validatorSet } from './validators.ts';

const NOBODY: ReadonlySet<string> = new Set();

/** Validators whose addresses ascend with their index. */
function setOf(powers: readonly number[]): ValidatorSet {
  return validatorSet(
    powers.map((power, index) => {
      const address = new Uint8Array(20);
      address.set([index >> 8, index & 255]);
      return { address, publicKey: new Uint8Array(32), serviceUrl: '', power: BigInt(power) };
    }),
  );
}

function addressesOf(set: ValidatorSet, indexes: readonly number[]): Set<string> {
  return new Set(indexes.map((index) => toHex(set.list[index]!.address)));
}

/** The index of the leader of round 0 at each height. */
function leaders(set: ValidatorSet, absent: ReadonlySet<string>, heights: number): number[] {
  return Array.from({ length: heights }, (_, at) => set.list.indexOf(scheduledLeader(set, absent, BigInt(at + 1), 0)));
}

function assertShares(led: readonly number[], weights: readonly number[]): void {
  const total = weights.reduce((sum, weight) => sum + weight, 0);
  for (const [index, weight] of weights.entries()) {
    const turns = led.filter((one) => one === index).length;
    assert.ok(Math.abs(turns - (led.length * weight) / total) <= 15, `validator ${index} has ${turns} turns`);
  }
}

test('validators lead in proportion to their power, however it is split', () => {
  for (const powers of [
    [50, 30, 15, 5],
    [50, 30, ...Array(20).fill(1)],
    [7, 0, 3],
  ]) {
    assertShares(leaders(setOf(powers), NOBODY, 5_000), powers);
  }
});

test('validators of equal power rotate as in earlier protocol versions', () => {
  const set = setOf([9, 9, 9, 9, 9]);
  for (let round = 0; round < 12; round++)
    assert.equal(scheduledLeader(set, NOBODY, 7n, round), leaderOf(set, 7n, round));
});

test('the others keep their turns, and share those of an absent validator by power', () => {
  for (const powers of [
    [40, 25, 5, 30],
    [1, 1, 1, 1],
  ]) {
    const set = setOf(powers);
    const [before, after] = [leaders(set, NOBODY, 5_000), leaders(set, addressesOf(set, [1]), 5_000)];
    assert.ok(!after.includes(1));
    assert.ok(before.every((owner, at) => owner === 1 || after[at] === owner));
    assertShares(after, powers.with(1, 0));
  }
});

test('every validator gets a turn after enough failed rounds, even without power', () => {
  for (const powers of [
    [1_000_000, 1, 0, 1, 1, 1],
    [1, 1, 1, 1, 1, 1],
  ]) {
    const set = setOf(powers);
    const rounds = Array.from({ length: FIRST_OPEN_ROUND + 2 * powers.length }, (_, round) => round);
    const led = rounds.map((round) => scheduledLeader(set, addressesOf(set, [1, 2, 3, 4]), 11n, round));
    assert.equal(new Set(led).size, powers.length);
  }
});

test('there is a leader even if all are absent', () => {
  const set = setOf([2, 1]);
  assert.deepEqual(leaders(set, addressesOf(set, [0, 1]), 20), leaders(set, NOBODY, 20));
});

test('minimum stakes that fill the set with a third of the power cannot fail many rounds in a row', () => {
  const set = setOf(Array.from({ length: MAX_VALIDATORS }, (_, index) => (index % 250 === 0 ? 500 : 1)));
  for (let height = 1n; height <= 300n; height++) {
    const rounds = [0, 1, 2, 3, 4, 5, 6, 7];
    assert.ok(
      rounds.some((round) => scheduledLeader(set, NOBODY, height, round).power > 1n),
      `height ${height}`,
    );
  }
});
