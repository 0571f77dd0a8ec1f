import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from '#runtime/testing/fast-check.ts';
import { toHex } from '../encoding/hex.ts';
import { drawLeader, epochSchedule } from './epoch-schedule.ts';
import { validatorSet } from './validators.ts';

const addressAt = (index: number) => new Uint8Array(20).fill(index);
const range = (length: number, first = 0) => Array.from({ length }, (_, index) => first + index);

/** Validators are named by their index. One without power is not in the set. */
function leadersOf(weights: bigint[], powers: bigint[], absent: number[] = []) {
  const leaders = weights.map((weight, index) => ({ address: addressAt(index), weight }));
  const members = powers.flatMap((power, index) =>
    power === 0n ? [] : { address: addressAt(index), power, publicKey: new Uint8Array(32), serviceUrl: '' },
  );
  const schedule = epochSchedule({ seed: new Uint8Array(32).fill(7), leaders }, validatorSet(members));
  const skipped = new Set(absent.map((index) => toHex(addressAt(index))));
  return (height: number, round = 0) => drawLeader(schedule, skipped, BigInt(height), round).address[0]!;
}

/** Over nine orders of magnitude, as between one vote and a stake. */
const weight = fc.tuple(fc.bigInt(1n, 9n), fc.bigInt(0n, 9n)).map(([digit, zeros]) => digit * 10n ** zeros);

test('the turns of an epoch follow its weights, and not the current powers', () => {
  const leader = leadersOf([1n, 2n, 7n], [7n, 2n, 1n, 5n]);
  const led = range(4_000).map((height) => leader(height));
  const tenths = range(4).map((index) => Math.round(led.filter((one) => one === index).length / 400));
  assert.deepEqual(tenths, [1, 2, 7, 0]);
});

test('a validator keeps its turns, whoever else leaves, joins, is absent or changes its stake', async () => {
  const weights = fc.array(weight, { minLength: 2, maxLength: 8 });
  const powers = fc.array(fc.oneof(weight, fc.constant(0n)), { maxLength: 12 });
  await fc.assert(
    fc.property(weights, powers, fc.array(fc.nat(8), { maxLength: 3 }), (before, after, absent) => {
      fc.pre(after.some((power) => power > 0n));
      const [planned, actual] = [leadersOf(before, before), leadersOf(before, after, absent)];
      for (const height of range(20)) {
        const owner = planned(height);
        if (after[owner] && !absent.includes(owner)) assert.equal(actual(height), owner);
      }
    }),
  );
});

test('the first four rounds have different leaders that are present, and open rounds have any', () => {
  const weights = [1_000n, 1_000n, 3n, 2n, 1n];
  const leader = leadersOf(weights, weights, [0]);
  for (const height of range(10)) {
    const led = range(4).map((round) => leader(height, round));
    assert.deepEqual(led.sort(), [1, 2, 3, 4]);
  }
  assert.ok(range(20, 4).some((round) => leader(1, round) === 0));
  assert.equal(leadersOf([1n], [1n], [0])(1, 3), 0, 'if nobody is eligible, the whole set is');
});

test('a quorum soon leads an open round, however much weight a dead validator has', async () => {
  const [weights, powers] = [fc.array(weight, { minLength: 1, maxLength: 4 }), fc.bigInt(1n, 3n)];
  await fc.assert(
    fc.property(weights, fc.oneof(powers, weight), (before, power) => {
      const leader = leadersOf(before, [power, power, power, power]);
      assert.ok(range(60, 4).some((round) => leader(1, round) !== 0));
    }),
  );
});
