import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { VirtualClock } from '../../testing/virtual-clock.ts';
import { HangDetector } from './hang-detector.ts';
import { hangProbes } from './hang-probes.ts';

const HOUR_MS = 3_600_000;
const DEFAULTS = {
  from: 'deadline',
  deadlineMs: Infinity,
  behind: 0,
  excusedMs: 0,
  takesMs: HOUR_MS,
  /** When nothing refers to its promise any more, and when its thread has nothing else to wait for. */
  lostMs: Infinity,
  idleMs: Infinity,
  hasNeighbour: false,
};

/** The handler; when it is ended, give or take one check; whether it is marked as slow; and the warnings in the log. */
const CASES: [string, Partial<typeof DEFAULTS>, number | null, boolean, number][] = [
  ['an overdue request on an idle thread', { deadlineMs: 5_000, idleMs: 0 }, 35_000, true, 0],
  ['an overdue request whose promise is lost', { deadlineMs: 5_000, lostMs: 0 }, 35_000, true, 0],
  ['a slow request whose promise is lost later', { deadlineMs: 5_000, lostMs: 50_000 }, 71_000, true, 0],
  ['a request that finishes late', { deadlineMs: 5_000, takesMs: 34_000, idleMs: 0 }, null, false, 0],
  ['an overdue request that is slow', { deadlineMs: 5_000, takesMs: 600_000 }, null, true, 0],
  ['an overdue request on a silent socket', { deadlineMs: 5_000 }, 635_000, true, 0],
  ['a request within its own time, before other messages', { deadlineMs: HOUR_MS, behind: 2 }, null, true, 1],
  ['a long job', { idleMs: 0 }, null, false, 0],
  ['a long job before other messages', { behind: 2, idleMs: 0 }, null, true, 1],
  ['a lost job before no message', { lostMs: 0 }, null, false, 0],
  ['a lost job before other messages', { behind: 2, lostMs: 0 }, 30_000, true, 1],
  ['a lost job beside one that will make room', { behind: 2, lostMs: 0, hasNeighbour: true }, null, true, 2],
  ['a long job with a limit', { from: 'start' }, 30_000, false, 0],
  ['a job that waited for a disk', { from: 'start', excusedMs: 100_000 }, 130_000, true, 0],
  ['a job whose thread always has an excuse', { from: 'start', excusedMs: HOUR_MS }, 630_000, true, 0],
  ['a lost job whose thread always has an excuse', { from: 'start', excusedMs: HOUR_MS, lostMs: 0 }, 30_000, true, 0],
];

for (const [name, given, endMs, isMarked, expectedWarnings] of CASES) {
  test(`${name} ${endMs === null ? 'does not hang' : 'hangs'}`, async () => {
    const { from, deadlineMs, behind, excusedMs, takesMs, lostMs, idleMs, hasNeighbour } = { ...DEFAULTS, ...given };
    const clock = new VirtualClock();
    const ends: number[] = [];
    const seen = { warnings: 0, isMarked: false, marks: 0 };
    const kept = [new Promise(() => undefined), new Promise(() => undefined)];
    let collection: Promise<void> | undefined;
    const detector = new HangDetector({
      actor: 'a',
      clock,
      mailbox: { depth: () => behind },
      limitMs: 30_000,
      from: from as 'start',
      log: { warn: () => void seen.warnings++ },
      probes: {
        isExcused: () => clock.monotonicMs() < excusedMs,
        isIdle: async () => clock.monotonicMs() >= idleMs,
        async collectGarbage() {
          if (clock.monotonicMs() < lostMs) return;
          kept[0] = Promise.resolve();
          collection ??= hangProbes().collectGarbage();
          await collection;
        },
      },
      markSlow() {
        Object.assign(seen, { isMarked: true, marks: seen.marks + 1 });
        return () => seen.marks--;
      },
    });
    const handler = { name: 'work', lane: 'normal', deadlineMs, end: () => ends.push(clock.monotonicMs()) } as const;
    for (const index of hasNeighbour ? [1, 0] : [0]) clock.after(takesMs, detector.watch(handler, kept[index]!));
    while (clock.step()) {
      await collection;
      await setImmediate();
    }
    assert.deepEqual(
      ends.map((ms) => (ms >= endMs! && ms <= endMs! + 3_000 ? endMs : ms)),
      endMs === null ? [] : [endMs],
    );
    assert.deepEqual(seen, { warnings: expectedWarnings, isMarked, marks: 0 });
    assert.equal(kept.length, 2);
  });
}
