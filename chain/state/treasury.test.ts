import assert from 'node:assert/strict';
import { test } from 'node:test';
import { treasuryRelease } from './treasury.ts';

test("the treasury's release has the values of the specification", () => {
  for (const [treasury, treasuryRewardPpm, elapsedMs, released] of [
    [2n * 10n ** 12n, 100_000n, 1n, 6n],
    [2n * 10n ** 12n, 100_000n, 1_000n, 6_337n],
    [2n * 10n ** 12n, 100_000n, 86_400_000n, 386_594n],
    [315_575_999n, 100_000n, 1_000n, 0n],
    [2n ** 128n - 1n, 500_000n, 500n, 2_695_724_381_139_079_520_174_019_946_318n],
  ] as const)
    assert.equal(treasuryRelease(treasury, elapsedMs, { treasuryRewardPpm, emptyBlockIntervalMs: 1_000 }), released);
});
