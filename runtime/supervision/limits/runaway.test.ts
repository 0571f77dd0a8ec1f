import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from '../../testing/fast-check.ts';
import { calmCheckMs, RUNAWAY_CHECK_MS, RunawayDetector } from './runaway.ts';

const MB = 2 ** 20;
const LIMIT_MB = 128;

/** What happens between two checks, in MB. The thread allocates `churn` and frees it again. */
interface Step {
  readonly own: number;
  readonly churn: number;
  readonly others: number;
}

/** A `native` thread is blocked, and cannot be measured. */
type Kind = 'responsive' | 'blocked' | 'native';

/** Returns how much the thread had grown when it was ended, or null, and how often it was disturbed. */
function simulate(kind: Kind, steps: readonly Step[]): { endedAtMb: number | null; requests: number } {
  const result = { endedAtMb: null as number | null, requests: 0 };
  let [ownMb, touchedMb, residentMb] = [0, 0, 100_000];
  let reading = { beats: 1, heapBytes: 0, externalBytes: 0 };
  const detector = new RunawayDetector({
    probe() {
      result.requests++;
      if (kind === 'responsive') reading = { ...reading, beats: reading.beats + 1, heapBytes: ownMb * MB };
    },
    measure(answer) {
      result.requests++;
      if (kind !== 'native') answer(ownMb * MB);
    },
    touchedBytes: () => touchedMb * MB,
    read: () => reading,
    limitBytes: () => LIMIT_MB * MB,
    end() {
      result.endedAtMb ??= ownMb;
    },
  });
  let lastMb = residentMb;
  for (const { own, churn, others } of steps) {
    detector.check(residentMb * MB, lastMb * MB);
    lastMb = residentMb;
    ownMb += own;
    touchedMb += own + churn;
    residentMb += own + others;
  }
  return result;
}

const between = (min: number, max: number) => fc.integer({ min, max });
const NONE = fc.constant(0);
const ANY = between(-500, 2_000);
const stepsOf = (own: fc.Arbitrary<number>, churn: fc.Arbitrary<number>, others: fc.Arbitrary<number>) =>
  fc.array(fc.record({ own, churn, others }), { minLength: 40, maxLength: 40 });

for (const [kind, steps] of [
  ['responsive', stepsOf(between(0, 500), between(0, 500), ANY)],
  ['blocked', stepsOf(between(0, 3), between(0, 500), ANY)],
  ['native', stepsOf(between(0, 3), NONE, ANY)],
] as const) {
  test(`a ${kind} thread is not ended for the growth of others`, async () => {
    await fc.assert(fc.property(steps, (given) => simulate(kind, given).endedAtMb === null));
  });
}

for (const [kind, mostMb] of [
  ['blocked', LIMIT_MB + 80],
  ['native', 2 * LIMIT_MB + 80],
] as const) {
  test(`a ${kind} runaway is ended before it has taken ${mostMb} MB, whatever others allocate`, async () => {
    const steps = fc.oneof(
      ...[NONE, between(0, 500)].map((others) => stepsOf(between(10, 40), between(0, 50), others)),
    );
    await fc.assert(fc.property(steps, (given) => (simulate(kind, given).endedAtMb ?? Infinity) <= mostMb));
  });
}

test('a blocked thread is left alone while the process keeps its size', () => {
  const steady = new Array<Step>(100).fill({ own: 0, churn: 50, others: 0 });
  assert.equal(simulate('blocked', steady).requests, 0);
  assert.equal(simulate('blocked', [{ own: 0, churn: 0, others: 900 }, ...steady]).requests, 2);
});

test('rare checks end a runaway as early as frequent ones, whenever it begins', async () => {
  const property = fc.property(
    between(400, 4_096),
    between(100, 1_700),
    between(0, 2_000),
    (limitMb, mbPerS, fromMs) => {
      let [nowMs, lastBytes, isEnded] = [0, 0, false];
      const grownBytes = (): number => (Math.max(0, nowMs - fromMs) / 1_000) * mbPerS * MB;
      const detector = new RunawayDetector({
        probe: () => undefined,
        measure: (answer) => answer(grownBytes()),
        touchedBytes: grownBytes,
        read: () => ({ beats: Math.min(nowMs, fromMs), heapBytes: 0, externalBytes: 0 }),
        limitBytes: () => limitMb * MB,
        end() {
          isEnded = true;
        },
      });
      while (!isEnded) {
        nowMs += detector.isSuspicious ? RUNAWAY_CHECK_MS : calmCheckMs(limitMb);
        assert.ok(nowMs <= Math.ceil(fromMs + (1_000 * limitMb) / mbPerS) + RUNAWAY_CHECK_MS);
        detector.check(grownBytes(), lastBytes);
        lastBytes = grownBytes();
      }
    },
  );
  await fc.assert(property);
});
