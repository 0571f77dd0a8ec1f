import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ExcessTest } from './excess-test.ts';

/** The number of evenly spread trials after which the test objects, or null if it does not. */
function trialsToDetect(rate: number, allowed: number): number | null {
  const excess = new ExcessTest();
  for (let trial = 1; trial <= 120_000; trial++) {
    excess.add(Math.floor(trial * rate) > Math.floor((trial - 1) * rate), allowed);
    if (excess.isExceeded) return trial;
  }
  return null;
}

test('the share test is as sensitive as the manual says', () => {
  for (const [rate, blocks] of [
    [1, 22],
    [0.5, 460],
    [0.4, 3_000],
    [0.366, 16_000],
    [0.35, 105_000],
  ] as const) {
    const needed = trialsToDetect(rate, 0.34) ?? Infinity;
    assert.ok(Math.abs(needed / blocks - 1) < 0.05, `${rate} is found after ${needed} blocks`);
  }
});

test('the allowed share is never an excess', () => {
  assert.equal(trialsToDetect(0.34, 0.34), null);
});
