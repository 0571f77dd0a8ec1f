import assert from 'node:assert/strict';
import { test } from 'node:test';
import { bytesToFree, reserveGrowth } from './disk-space.ts';

const MIB = 2 ** 20;
const disk = (total: number, free: number, reserved: number) => ({
  totalBytes: total * MIB,
  freeBytes: free * MIB,
  reservedBytes: reserved * MIB,
});

test('the node stops when 5% of its volume are left, but at least 64 and at most 256 MiB', () => {
  for (const [total, floor] of [
    [150, 64],
    [1_000, 64],
    [4_000, 200],
    [1_000_000, 256],
  ] as const) {
    assert.equal(bytesToFree(disk(total, floor, 0)), 0);
    assert.equal(bytesToFree(disk(total, floor - 1, 0)), MIB);
  }
  assert.equal(bytesToFree(disk(0, 0, 0)), 0, 'a file system that reports no size');
});

test('the reserve file counts as free space, up to its proper size', () => {
  assert.equal(bytesToFree(disk(100_000, 64, 192)), 0);
  assert.equal(bytesToFree(disk(100_000, 60, 192)), 4 * MIB);
  assert.equal(bytesToFree(disk(100_000, 60, 900)), 4 * MIB);
});

test('the reserve file grows only on a filling disk, and never takes the space that pruning is using', () => {
  assert.equal(reserveGrowth(disk(100_000, 3_000, 0)), 0);
  assert.equal(reserveGrowth(disk(100_000, 2_000, 0)), 64 * MIB);
  assert.equal(reserveGrowth(disk(100_000, 1_500, 180)), 12 * MIB);
  assert.equal(reserveGrowth(disk(100_000, 260, 0)), 4 * MIB);
  assert.equal(reserveGrowth(disk(100_000, 192, 0)), 0);
});
