import assert from 'node:assert/strict';
import { test } from 'node:test';
import { WATCH_MS } from './own-time.ts';
import { Watchdog } from './watchdog.ts';

const LIMITS = { maxHeapMb: 64, maxExternalMb: 100, stallMs: 5_000 };

/** Runs the checks, and returns the code and time of the first failure, or null. */
function watch(
  beatsAt: (nowMs: number) => number,
  options: { checks?: readonly number[]; externalMb?: number; reservedMb?: number } = {},
): [string, number] | null {
  const watchdog = new Watchdog('echo', LIMITS);
  const checks = options.checks ?? Array.from({ length: 100 }, (_, index) => index * WATCH_MS);
  for (const nowMs of checks) {
    const externalBytes = (options.externalMb ?? 1) * 2 ** 20;
    const pressure = { delayMs: 0, waiting: 0, cpuSeconds: 0 };
    const reading = {
      beats: beatsAt(nowMs),
      beatMs: 0,
      steps: 0,
      taskId: 0,
      isFlushing: false,
      isProbing: false,
      heapBytes: 0,
      liveHeapBytes: 0,
      heapLimitBytes: 0,
      externalBytes,
      reservedBytes: (options.reservedMb ?? 0) * 2 ** 20,
      ...pressure,
    };
    const verdict = watchdog.check(reading, nowMs, {});
    if (verdict) return [verdict.code, nowMs];
  }
  return null;
}

const steady = (nowMs: number): number => nowMs;
/** The heartbeats pause at 1 s, and resume at this time. */
const pausedUntil = (endMs: number) => (nowMs: number) => (nowMs < endMs ? Math.min(nowMs, 1_000) : nowMs);

test('a thread that sends heartbeats is left alone, even if they are late', () => {
  const late = (nowMs: number): number => Math.floor(nowMs / 4_500);
  assert.equal(watch(steady), null);
  assert.equal(watch(late), null);
});

test('a thread that stops sending heartbeats is stalled after its timeout', () => {
  const stopsAt = (lastMs: number) => (nowMs: number) => Math.min(nowMs, lastMs);
  assert.deepEqual(watch(stopsAt(2_000)), ['ACTOR_STALLED', 7_000]);
  assert.deepEqual(watch(stopsAt(0)), ['ACTOR_STALLED', 5_000], 'also if it never beat');
});

test('no thread is blamed when the process was suspended for a minute', () => {
  // Both sleep from 1 s to 61 s. The next heartbeat comes half a second after the watchdog's check.
  const checks = [0, 250, 500, 750, 1_000, 61_000, 61_250, 61_500, 61_750];
  assert.equal(watch(pausedUntil(61_500), { checks }), null);
});

test('no thread is blamed when the process was suspended for less than a minute', () => {
  // Suspended from 1 s to 5.9 s. The watchdog resumes before the thread.
  assert.equal(watch(pausedUntil(6_400), { checks: [0, 500, 1_000, 5_900, 6_400] }), null);
});

test('buffers above the limit are detected at the second check', () => {
  assert.equal(watch(steady, { externalMb: 100 }), null);
  assert.deepEqual(watch(steady, { externalMb: 101 }), ['ACTOR_OUT_OF_MEMORY', WATCH_MS]);
});

test('memory that an actor has reserved comes on top of its limit', () => {
  assert.equal(watch(steady, { externalMb: 500, reservedMb: 400 }), null);
  assert.equal(watch(steady, { externalMb: 501, reservedMb: 400 })?.[0], 'ACTOR_OUT_OF_MEMORY');
});
