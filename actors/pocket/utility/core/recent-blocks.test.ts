import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RecentBlocks } from './recent-blocks.ts';

test('recent blocks are overlaid on an older read until a newer read arrives', () => {
  const recent = new RecentBlocks();
  for (let height = 1n; height <= 16n; height++) {
    recent.add(height, [`key ${height}`], height <= 9n ? [{ address: Uint8Array.of(1), amount: height }] : []);
  }
  assert.equal(recent.replayedSince(0n, 'key 1'), true);
  assert.equal(recent.balanceSince(0n, '01'), 9n);
  assert.equal(recent.balanceSince(9n, '01'), undefined);
  recent.forgetUpTo(8n);
  assert.equal(recent.replayedSince(0n, 'key 8'), false);
  assert.equal(recent.replayedSince(8n, 'key 9'), true);
  assert.equal(recent.balanceSince(8n, '01'), 9n);
});
