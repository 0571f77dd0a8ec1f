import assert from 'node:assert/strict';
import { test } from 'node:test';
import { unbiasedDelegatorsReward } from './shares.ts';

const smallGain = (height: bigint): bigint => unbiasedDelegatorsReward(6_337n, 10n ** 12n, 10n ** 8n, 1_000, height);

test("the delegators' part has the values of the specification", () => {
  assert.deepEqual([1n, 2n].map(smallGain), [1n, 0n]);
  assert.equal(unbiasedDelegatorsReward(1_000_003n, 20_000_000_000n, 60_000_000_000n, 1_000, 3n), 675_002n);
  assert.equal(unbiasedDelegatorsReward(5n, 0n, 7n, 0, 8n), 5n);
  assert.equal(unbiasedDelegatorsReward(5n, 1n, 7n, 10_000, 8n), 0n);
  assert.equal(unbiasedDelegatorsReward(5n, 0n, 0n, 0, 8n), 0n);
});

test('a small bond gets its due also if its validator proposes at periodic heights', () => {
  const turns = 50_000;
  const due = (turns * 6_337 * 0.9) / 10_001;
  // Fibonacci numbers are the worst periods for a step of the golden ratio.
  for (const period of [1, 2, 3, 4, 5, 7, 100, 144, 610, 987, 1_000, 1_024, 1_200, 65_536]) {
    let gain = 0n;
    for (let turn = 0; turn < turns; turn++) gain += smallGain(BigInt(1 + turn * period));
    assert.ok(Math.abs(Number(gain) / due - 1) < 0.02, `every ${period} blocks: ${gain} of ${due}`);
  }
});
