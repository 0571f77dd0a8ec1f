import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CatchUp } from '../catch-up.ts';
import { SnapshotTiming } from './snapshot-timing.ts';

/** The snapshots of 320 blocks, and the one that is left. */
function snapshotsOf(ageMsAt: (height: number) => number): [bigint[], bigint | null] {
  const timing = new SnapshotTiming(50);
  const catchUp = new CatchUp({ now: () => 0, monotonicMs: () => 0 }, 1_000, { height: 0n, timestamp_ms: 0n });
  const heights = Array.from({ length: 320 }, (_, index) => index + 2);
  return [
    heights.flatMap((height) => timing.committed(BigInt(height), catchUp.onTip(BigInt(-ageMsAt(height)))) ?? []),
    timing.takePostponed(),
  ];
}

test('a node at the tip creates every snapshot, whatever its clock says', () => {
  for (const ageMs of [-3_600_000, 100, 3_600_000])
    assert.deepEqual(
      snapshotsOf(() => ageMs),
      [[50n, 100n, 150n, 200n, 250n, 300n], null],
    );
});

test('a node that catches up creates only the last snapshot that it has passed', () => {
  assert.deepEqual(
    snapshotsOf((height) => Math.max(0, 240 - height) * 500),
    [[200n, 250n, 300n], null],
  );
  assert.deepEqual(
    snapshotsOf((height) => (1_000 - height) * 500),
    [[], 300n],
  );
});
