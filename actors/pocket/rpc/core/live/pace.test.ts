import assert from 'node:assert/strict';
import { test } from 'node:test';
import { measurePace } from './pace.ts';

const blocks = [3, 2, 1, 0].map((height) => ({
  height: BigInt(height),
  timestamp_ms: height === 0 ? 0n : BigInt(100_000 + height * 1_000),
  transactions: 50,
}));
const commit = { height: 3n, seenAtMs: 103_200, isLive: true };

test('the block rate is measured without the genesis block', () => {
  const expected = { transactions_per_s: 50, block_interval_ms: 1_000, commit_ms: 200 };
  assert.deepEqual(measurePace(blocks, commit, 103_500), expected);
  assert.deepEqual(measurePace([], commit, 0), { transactions_per_s: null, block_interval_ms: null, commit_ms: null });
});

test('a halted chain has no throughput, and a synced block has no commit time', () => {
  assert.equal(measurePace(blocks, commit, 110_000).transactions_per_s, 0);
  assert.equal(measurePace(blocks, { ...commit, isLive: false }, 103_500).commit_ms, null);
});
