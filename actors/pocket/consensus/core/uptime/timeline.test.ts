import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from '#runtime/testing/fast-check.ts';
import { type Activity, MAX_SPANS, MISS_CAUSES, type MissCause, Timeline } from './timeline.ts';

const BLOCK_MS = 500;
const STEP_MS = 50;
const SILENCE_MS = 750;
const IDLE = { hasProposal: false, isExecuting: false, awaitsSigner: false, isBehind: false, isStandby: false };

/** Block h has this timestamp. */
const timeOf = (height: number): number => height * BLOCK_MS;

/** A healthy validator executes the proposal, votes, commits, and waits for the next one. */
function healthy(nowMs: number): Activity {
  const [height, elapsedMs] = [BigInt(Math.floor(nowMs / BLOCK_MS)), nowMs % BLOCK_MS];
  if (elapsedMs < 50) return { ...IDLE, height, votedHeight: height - 1n, hasProposal: true, isExecuting: true };
  if (elapsedMs < 100) return { ...IDLE, height, votedHeight: height, hasProposal: true };
  return { ...IDLE, height: height + 1n, votedHeight: height };
}

/** How each fault looks from the inside, given the activity when it began. Null if the node does not run. */
const FAULTS: Record<MissCause, (normal: Activity, last: Activity) => Activity | null> = {
  no_proposal: (_, last) => last,
  late_execution: (_, last) => ({ ...last, hasProposal: true, isExecuting: true }),
  signer: (normal, { votedHeight }) => ({ ...normal, votedHeight, awaitsSigner: true }),
  late_vote: (normal) => normal,
  down: () => null,
  standby: (normal, { votedHeight }) => ({ ...normal, votedHeight, isStandby: true }),
};

test('each block of a fault, and of the catch-up after it, has the cause of that fault', async () => {
  const faults = fc.record({
    cause: fc.constantFrom(...MISS_CAUSES),
    blocks: fc.integer({ min: 2, max: 12 }),
    catchUpBlocks: fc.nat(6),
  });
  const property = fc.property(fc.array(faults, { minLength: 1, maxLength: 5 }), (all) => {
    const timeline = new Timeline(SILENCE_MS);
    const expected = new Map<number, MissCause>();
    let height = 1;
    const run = (blocks: number, activityAt: (nowMs: number) => Activity | null, cause?: MissCause) => {
      for (const end = height + blocks; height < end; height++) {
        if (cause) expected.set(height, cause);
        for (let nowMs = timeOf(height); nowMs < timeOf(height + 1); nowMs += STEP_MS) {
          const activity = activityAt(nowMs);
          if (activity) timeline.record(activity, nowMs);
        }
      }
    };
    for (const { cause, blocks, catchUpBlocks } of all) {
      run(6, healthy);
      const last = healthy(timeOf(height) - 1);
      run(blocks, (nowMs) => FAULTS[cause](healthy(nowMs), last), cause);
      const canLag = cause !== 'late_vote' && cause !== 'standby';
      if (canLag) run(catchUpBlocks, () => ({ ...last, isExecuting: true, isBehind: true }), cause);
    }
    run(1, healthy);
    for (const [missed, cause] of expected) {
      timeline.forgetBefore(timeOf(missed));
      assert.equal(timeline.explain(BigInt(missed), timeOf(missed), timeOf(missed + 1)), cause, `block ${missed}`);
    }
  });
  await fc.assert(property, { numRuns: 40 });
});

test('the blocks before the start, and until the node has caught up, are missed because it was down', () => {
  const timeline = new Timeline(SILENCE_MS);
  for (let nowMs = timeOf(100); nowMs < timeOf(200); nowMs += STEP_MS)
    timeline.record({ ...IDLE, height: BigInt(nowMs - timeOf(100)) / 250n, votedHeight: 0n, isBehind: true }, nowMs);
  assert.ok(timeline.size <= 2, 'a long sync takes no room');
  for (const height of [1, 99, 199])
    assert.equal(timeline.explain(BigInt(height), timeOf(height), timeOf(height + 1)), 'down');
});

test('whatever the node and its clock do, forgetting the past changes no later cause', async () => {
  const [flag, height] = [fc.boolean(), fc.bigInt(0n, 4n)];
  const flags = { hasProposal: flag, isExecuting: flag, awaitsSigner: flag, isBehind: flag, isStandby: flag };
  const steps = fc.array(
    fc.tuple(fc.record({ ...flags, height, votedHeight: height }), fc.integer({ min: -300, max: 1_000 })),
  );
  const property = fc.property(steps, height, fc.nat(3_000), fc.nat(2_000), (all, missed, fromMs, lengthMs) => {
    const timeline = new Timeline(SILENCE_MS);
    let nowMs = 0;
    for (const [activity, stepMs] of all) {
      nowMs += stepMs;
      timeline.record(activity, nowMs);
    }
    const cause = timeline.explain(missed, fromMs, fromMs + lengthMs);
    timeline.forgetBefore(fromMs);
    assert.equal(timeline.explain(missed, fromMs, fromMs + lengthMs), cause);
  });
  await fc.assert(property);
});

test('the timeline has a limit', () => {
  const timeline = new Timeline(SILENCE_MS);
  for (let nowMs = 0; nowMs < 2 * MAX_SPANS; nowMs++)
    timeline.record({ ...IDLE, height: 1n, votedHeight: 0n, awaitsSigner: nowMs % 2 === 0 }, nowMs);
  assert.equal(timeline.size, MAX_SPANS);
});
