import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BlockPace } from './block-pace.ts';

test('early blocks change the estimated interval only by their share, and are forgotten', () => {
  const pace = new BlockPace();
  const gapsMs = [0, ...Array(8).fill(1_000), 0, 0, 0, ...Array(8).fill(500)];
  let nowMs = 0;
  const estimates = gapsMs.map((gapMs, height) => {
    nowMs += gapMs;
    return pace.measure(BigInt(height), nowMs);
  });
  assert.deepEqual([estimates[0], estimates[1], estimates[11], estimates.at(-1)], [250, 1_000, 625, 500]);
});
