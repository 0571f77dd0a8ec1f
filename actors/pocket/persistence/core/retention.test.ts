import assert from 'node:assert/strict';
import { test } from 'node:test';
import { planRetention, pruningStep, type RetentionInputs } from './retention.ts';

const plan = (inputs: Partial<RetentionInputs>, snapshot: bigint | null = null) =>
  Object.values(
    planRetention(
      { keep: 50n, latest: 300n, blocksFrom: 0n, proofHeights: 0n, oldestSession: null, ...inputs },
      snapshot,
    ),
  );

test('retention keeps exactly the requested blocks, and never goes back', () => {
  assert.deepEqual(plan({}), [251n, 250n, null]);
  assert.deepEqual(plan({ blocksFrom: 201n }), [251n, 50n, null]);
  assert.deepEqual(plan({ blocksFrom: 280n }), [280n, 0n, null]);
  assert.deepEqual(plan({ keep: 299n }), [2n, 1n, null]);
  for (const keep of [300n, 301n, 10n ** 10n]) assert.deepEqual(plan({ keep }), [0n, 0n, null]);
});

test('the lowest hold limits the retention and is named', () => {
  assert.deepEqual(plan({ keep: 1n }), [285n, 284n, 'minimum']);
  // The oldest of 100 provable states is 201, the state before block 202.
  assert.deepEqual(plan({ proofHeights: 100n }), [202n, 201n, 'proofs']);
  assert.deepEqual(plan({ proofHeights: 100n, oldestSession: 120n }), [120n, 119n, 'sessions']);
  assert.deepEqual(plan({ oldestSession: 260n }, 200n), [200n, 199n, 'snapshot']);
  assert.deepEqual(plan({}, 0n), [0n, 0n, 'snapshot']);
  assert.deepEqual(plan({ keep: 1n, latest: 10n }), [0n, 0n, 'minimum']);
});

test('automatic passes are a tenth of the retention apart, within limits', () => {
  assert.deepEqual(
    [1n, 5_000n, 10n ** 7n].map((keep) => pruningStep(keep, 0)),
    [16n, 500n, 10_000n],
  );
  assert.deepEqual(
    [2 ** 20, 2 ** 30, 2 ** 32].map((bytes) => pruningStep(1_000n, bytes)),
    [100n, 4_096n, 10_000n],
  );
});
