import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VirtualClock } from '../../testing/virtual-clock.ts';
import { HangDetector } from './hang-detector.ts';

const HOUR_MS = 3_600_000;
const DEFAULTS = {
  from: 'deadline',
  deadlineMs: Infinity,
  behind: 0,
  awaited: 'FSReqPromise',
  excusedMs: 0,
  takesMs: HOUR_MS,
};

/** The handler, the time from which its 30 s count, and the warnings in the log. */
const CASES: [string, Partial<typeof DEFAULTS>, number | null, number][] = [
  ['an overdue request', { deadlineMs: 5_000 }, 5_000, 0],
  ['a request that finishes late', { deadlineMs: 5_000, takesMs: 34_000 }, null, 0],
  ['a long job', {}, null, 0],
  ['a long job before other messages', { behind: 2 }, null, 1],
  ['a request within its own time, before other messages', { deadlineMs: HOUR_MS, behind: 2 }, null, 1],
  [
    'an overdue request that is slow',
    { deadlineMs: 5_000, awaited: 'Timeout', excusedMs: HOUR_MS, takesMs: 600_000 },
    null,
    0,
  ],
  [
    'an overdue request on a silent socket',
    { deadlineMs: 5_000, awaited: 'TCPSocketWrap', excusedMs: HOUR_MS },
    605_000,
    0,
  ],
  ['a job with a limit on a silent socket', { from: 'start', awaited: 'TCPSocketWrap', excusedMs: HOUR_MS }, 0, 0],
  ['a long job with a limit', { from: 'start' }, 0, 0],
  ['a job that waited for a disk', { from: 'start', excusedMs: 100_000 }, 100_000, 0],
  ['a job whose thread always has an excuse', { from: 'start', excusedMs: HOUR_MS }, 600_000, 0],
];

for (const [name, given, sinceMs, expectedWarnings] of CASES) {
  test(`${name} ${sinceMs === null ? 'does not hang' : 'hangs'}`, () => {
    const { from, deadlineMs, behind, awaited, excusedMs, takesMs } = { ...DEFAULTS, ...given };
    const clock = new VirtualClock();
    const failures: number[] = [];
    let warnings = 0;
    const detector = new HangDetector({
      actor: 'a',
      clock,
      mailbox: { depth: () => behind },
      limitMs: 30_000,
      from: from as 'start',
      log: { warn: () => void warnings++ },
      isWaitingForPeer: () => false,
      activeResources: () => ['MessagePort', 'Timeout', ...(clock.monotonicMs() < excusedMs ? [awaited] : [])],
      fail: () => failures.push(clock.monotonicMs() - sinceMs!),
    });
    clock.after(
      takesMs,
      detector.watch('work', 'normal', deadlineMs, () => undefined),
    );
    while (clock.step());
    assert.deepEqual(
      failures.map((ms) => ms >= 30_000 && ms <= 33_000),
      sinceMs === null ? [] : [true],
    );
    assert.equal(warnings, expectedWarnings);
  });
}
