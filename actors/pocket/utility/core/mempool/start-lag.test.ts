import assert from 'node:assert/strict';
import { test } from 'node:test';
import { StartLag } from './start-lag.ts';

/** For how many seconds a node is behind if it commits a block in each. */
function secondsBehind(ageAt: (second: number) => number): number {
  const lag = new StartLag(1_000);
  return Array.from({ length: 300 }).filter((_, second) => {
    lag.onTip(1_000 * ageAt(second), 1_000 * second);
    return lag.isBehind;
  }).length;
}

test('a node is behind until its tip is recent, and a wrong clock costs half a minute', () => {
  assert.equal(
    secondsBehind(() => 1),
    0,
  );
  assert.equal(
    secondsBehind((second) => 209 - second),
    200,
  );
  assert.equal(
    secondsBehind(() => 3_600),
    30,
  );
});

test('a node that finds its peers late is still behind at its first block', () => {
  const lag = new StartLag(1_000);
  lag.onTip(100_000, 0);
  lag.onTip(159_000, 60_000);
  assert.ok(lag.isBehind);
});
