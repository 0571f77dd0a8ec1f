import assert from 'node:assert/strict';
import { test } from 'node:test';
import { WATCH_MS, Watchdog } from './watchdog.ts';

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
      heapBytes: 0,
      heapLimitBytes: 0,
      externalBytes,
      reservedBytes: (options.reservedMb ?? 0) * 2 ** 20,
      ...pressure,
    };
    const verdict = watchdog.check(reading, nowMs);
    if (verdict) return [verdict.code, nowMs];
  }
  return null;
}

test('a thread that sends heartbeats is left alone, even if they are late', () => {
  assert.equal(
    watch((nowMs) => nowMs),
    null,
  );
  assert.equal(
    watch((nowMs) => Math.floor(nowMs / 4_500)),
    null,
  );
});

test('a thread that stops sending heartbeats is stalled after its timeout', () => {
  assert.deepEqual(
    watch((nowMs) => Math.min(nowMs, 2_000)),
    ['ACTOR_STALLED', 7_000],
  );
  assert.deepEqual(
    watch(() => 0),
    ['ACTOR_STALLED', 5_000],
    'also if it never beat',
  );
});

test('no thread is blamed when the process was suspended for a minute', () => {
  // Both sleep from 1 s to 61 s. The next heartbeat comes half a second after the watchdog's check.
  const checks = [0, 250, 500, 750, 1_000, 61_000, 61_250, 61_500, 61_750];
  assert.equal(
    watch((nowMs) => (nowMs < 61_500 ? Math.min(nowMs, 1_000) : nowMs), { checks }),
    null,
  );
});

test('no thread is blamed when the process was suspended for less than a minute', () => {
  // Suspended from 1 s to 5.9 s. The watchdog resumes before the thread.
  const checks = [0, 500, 1_000, 5_900, 6_400];
  assert.equal(
    watch((nowMs) => (nowMs < 6_400 ? Math.min(nowMs, 1_000) : nowMs), { checks }),
    null,
  );
});

test('buffers above the limit are detected at the second check', () => {
  assert.equal(
    watch((nowMs) => nowMs, { externalMb: 100 }),
    null,
  );
  assert.deepEqual(
    watch((nowMs) => nowMs, { externalMb: 101 }),
    ['ACTOR_OUT_OF_MEMORY', WATCH_MS],
  );
});

test('memory that an actor has reserved comes on top of its limit', () => {
  const verdictAt = (externalMb: number) => watch((nowMs) => nowMs, { externalMb, reservedMb: 400 })?.[0];
  assert.deepEqual([verdictAt(500), verdictAt(501)], [undefined, 'ACTOR_OUT_OF_MEMORY']);
});
