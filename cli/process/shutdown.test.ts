import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { pino } from 'pino';
import { SHUTDOWN_MS } from '#nodes/child-specs.ts';
import { NODE_STOP_MS } from '#nodes/parent.ts';
import { sleep } from '#runtime/clock.ts';
import { SERVER_STOP_MS } from '#runtime/io/postgres/embedded/server.ts';
import { VirtualClock } from '#runtime/testing/virtual-clock.ts';
import { awaitStop } from './shutdown.ts';

/** Those of the groups `chain`, `ibc`, `api` and `observation`. */
const ACTORS = 8;

/** @returns the log */
async function stopAfter(durationMs: number, drainMs = 0): Promise<string> {
  const clock = new VirtualClock();
  const lines: string[] = [];
  const log = pino({}, { write: (line) => lines.push(line) });
  const stopped = awaitStop(sleep(clock, durationMs), { drainMs, awaited: () => 'signer' }, log, clock);
  await Promise.all([stopped, clock.advance(2 * durationMs, setImmediate)]);
  return lines.join('');
}

test('a stop may take as long as all its steps, and a slow one says what it waits for', async () => {
  assert.equal(await stopAfter(2_000), '');
  assert.match(await stopAfter(ACTORS * SHUTDOWN_MS + SERVER_STOP_MS), /stopping: waiting for signer/);
  await stopAfter(NODE_STOP_MS + 29_000, 30_000);
});

test('a stop that exceeds its limit names the cause', () =>
  assert.rejects(stopAfter(NODE_STOP_MS + 1), { code: 'NODE_STOP_TIMEOUT', message: /waiting for signer/ }));
