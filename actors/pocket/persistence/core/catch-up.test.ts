import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CatchUp } from './catch-up.ts';

const HOUR = 3_600;

/** The seconds, out of 1,000, in which a node is catching up. `ageAt` is the age of a second's block, if it has one. */
function secondsBehind(ageAt: (second: number) => number | null, { height = 1n, intervalMs = 1_000 } = {}): number {
  let second = 0;
  const now = () => 1_000 * second;
  const timestamp = () => BigInt(Math.round(now() - 1_000 * ageAt(second)!));
  const catchUp = new CatchUp({ now, monotonicMs: now }, intervalMs, { height, timestamp_ms: timestamp() });
  let behind = 0;
  for (; second < 1_000; second++) {
    if (second > 0 && ageAt(second) !== null) catchUp.onTip(timestamp());
    if (catchUp.isCatchingUp) behind++;
  }
  return behind;
}

/** Blocks stop after 100 s. After 100 s more, the node receives them at twice their rate. */
function outage(clockError: number) {
  return (s: number) => (s < 100 ? clockError : s < 200 ? null : clockError + Math.max(0, 300 - s));
}

const CASES: [name: string, seconds: number, ...Parameters<typeof secondsBehind>][] = [
  ['a node with recent blocks is not behind', 0, () => 1],
  ['a node is behind until its tip is recent', 200, (s) => Math.max(0, 209 - s)],
  ['a long, slow sync counts throughout', 1_000, (s) => HOUR - s / 10],
  ['a clock that is ahead costs half a minute', 30, () => HOUR],
  ['irregular blocks do not prolong that', 30, (s) => HOUR + (s % 5 === 0 ? 20 : 0)],
  ['a clock that is behind costs nothing', 0, () => -HOUR],
  ['an old genesis is not an old block', 0, () => HOUR, { height: 0n }],
  ['the tip of an idle chain is not an old block', 0, (s) => (s === 0 ? 50 : null), { intervalMs: 60_000 }],
  [
    'a node that finds its peers late is still behind',
    210,
    (s) => (s === 0 ? 100 : s < 60 ? null : Math.max(0, 219 - s)),
  ],
  ['a pause does not end a sync', 1_000, (s) => (s < 100 ? 9 * HOUR - 9 * s : s < 140 ? null : 9 * HOUR + 400 - 9 * s)],
  ['a sync after an outage shows once it has gained 5 s', 86, outage(0)],
  ['it also shows with a clock that is behind', 110, outage(-HOUR)],
  ['it also shows with a clock that is ahead', 30 + 110, outage(HOUR)],
];

for (const [name, seconds, ...scenario] of CASES) test(name, () => assert.equal(secondsBehind(...scenario), seconds));
