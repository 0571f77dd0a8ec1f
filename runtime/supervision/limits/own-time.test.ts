import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createRecorderMemory, readThreadStats } from '../../actor/vitals/flight-recorder.ts';
import * as fc from '../../testing/fast-check.ts';
import { VirtualClock } from '../../testing/virtual-clock.ts';
import { afterOwnTime, MAX_WAIT_MS, type ThreadUsage, WATCH_MS } from './own-time.ts';
import { isCausedByMachine, Watchdog } from './watchdog.ts';

const LIMIT_MS = 5_000;
const STATES = {
  computes: 'runnable',
  queued: 'runnable',
  throttled: 'runnable',
  flushes: 'disk',
  sleeps: 'sleeping',
} as const;
type Activity = keyof typeof STATES;

/** What a thread does, and for how long. It repeats for ever. */
type Schedule = readonly (readonly [Activity, number])[];

/** What Linux would report at this time. It counts a wait in the queue when that ends, and throttling not at all. */
function usageAt(schedule: Schedule, atMs: number): ThreadUsage {
  const totals = { cpuMs: 0, queuedMs: 0, touchedBytes: 0 };
  for (let index = 0, leftMs = atMs; ; index++) {
    const [activity, durationMs] = schedule[index % schedule.length]!;
    if (activity === 'computes') totals.cpuMs += Math.min(leftMs, durationMs);
    if (leftMs < durationMs) return { state: STATES[activity], totals };
    if (activity === 'queued') totals.queuedMs += durationMs;
    leftMs -= durationMs;
  }
}

/** Each returns the time at which it gives up on a silent thread. */
const LIMITS: Record<string, (usage: (atMs: number) => ThreadUsage) => number> = {
  'the watchdog'(usage) {
    const watchdog = new Watchdog('echo', { maxHeapMb: 64, maxExternalMb: 64, stallMs: LIMIT_MS });
    const reading = readThreadStats(createRecorderMemory());
    let nowMs = 0;
    while (nowMs < 2 * MAX_WAIT_MS && !watchdog.check(reading, nowMs, { usage: () => usage(nowMs) })) nowMs += WATCH_MS;
    return nowMs;
  },
  'a deadline'(usage) {
    const clock = new VirtualClock(0);
    let endMs = Infinity;
    afterOwnTime(
      clock,
      LIMIT_MS,
      () => usage(clock.monotonicMs()),
      () => (endMs = clock.monotonicMs()),
    );
    while (clock.monotonicMs() < 2 * MAX_WAIT_MS && clock.step());
    return endMs;
  },
};

const scheduleOf = (...activities: Activity[]): fc.Arbitrary<Schedule> =>
  fc.array(fc.tuple(fc.constantFrom(...activities), fc.integer({ min: 300, max: 9_000 })), { minLength: 1 });

for (const [name, endOf] of Object.entries(LIMITS)) {
  test(`${name} ends a loop after its CPU time, however long it waits in between`, async () => {
    await fc.assert(
      fc.property(scheduleOf('computes', 'queued', 'throttled', 'flushes'), (schedule) => {
        const endMs = endOf((atMs) => usageAt(schedule, atMs));
        const { cpuMs } = usageAt(schedule, endMs).totals!;
        assert.ok(cpuMs >= LIMIT_MS || endMs >= MAX_WAIT_MS + LIMIT_MS, 'too early');
        assert.ok(cpuMs <= LIMIT_MS + 2 * WATCH_MS && endMs <= MAX_WAIT_MS + 2 * LIMIT_MS, 'too late');
      }),
    );
  });

  test(`${name} ends a deadlock, but does not count the waits before it`, async () => {
    await fc.assert(
      fc.property(scheduleOf('queued', 'throttled', 'flushes'), (waits) => {
        const waitedMs = waits.reduce((sum, [, durationMs]) => sum + durationMs, 0);
        const endMs = endOf((atMs) => usageAt([...waits, ['sleeps', Infinity]], atMs));
        assert.ok(Math.abs(endMs - waitedMs - LIMIT_MS) <= WATCH_MS);
      }),
    );
  });

  test(`without figures for a thread, ${name} follows the load and the flushes`, () => {
    assert.equal(
      endOf(() => ({ state: 'unknown', coreShare: 1 })),
      LIMIT_MS,
    );
    assert.equal(
      endOf(() => ({ state: 'unknown', coreShare: 0.25 })),
      4 * LIMIT_MS,
    );
    assert.equal(
      endOf(() => ({ state: 'disk' })),
      MAX_WAIT_MS + LIMIT_MS,
    );
  });
}

test('a stall is blamed on the machine only if the thread was waiting for it', () => {
  for (const activity of Object.keys(STATES) as Activity[]) {
    const watchdog = new Watchdog('echo', { maxHeapMb: 64, maxExternalMb: 64, stallMs: LIMIT_MS });
    const reading = readThreadStats(createRecorderMemory());
    let verdict = null;
    for (let nowMs = 0; verdict === null; nowMs += WATCH_MS)
      verdict = watchdog.check(reading, nowMs, { usage: () => usageAt([[activity, Infinity]], nowMs) });
    assert.equal(isCausedByMachine(verdict), activity !== 'computes' && activity !== 'sleeps', activity);
  }
});
