import assert from 'node:assert/strict';
import { test } from 'node:test';
import { systemClock } from '#runtime/clock.ts';
import { CodedError } from '#runtime/errors.ts';
import { SessionCache } from './session-cache.ts';

test('an outage lasts while lookups keep failing, and is forgotten after a pause', async () => {
  let nowMs = 0;
  const unreachable = { call: () => Promise.reject(new CodedError('HTTP_UNREACHABLE', 'down')) };
  const cache = new SessionCache(unreachable as never, { height: 1n } as never, {
    ...systemClock,
    monotonicMs: () => nowMs,
  });
  const seen = [];
  for (nowMs of [1_000, 9_000, 17_000, 60_000, 61_000]) {
    seen.push(cache.unansweredSinceMs);
    await assert.rejects(cache.current('ab'.repeat(20), '0021'), { code: 'HTTP_UNREACHABLE' });
  }
  assert.deepEqual(seen, [undefined, 1_000, 1_000, undefined, 60_000]);
});
