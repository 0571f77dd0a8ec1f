// @own-process: it reads the pending operations of its process
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { closeSync, open, writeFileSync } from 'node:fs';
import { open as openHandle } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { promisify } from 'node:util';
import { OwnTime } from '../../supervision/limits/own-time.ts';
import { readUsage } from '../../supervision/threads/thread-usage.ts';
import { temporaryDirectory } from '../../testing/temporary-directory.ts';
import { createRecorderMemory, FlightRecorder } from '../vitals/flight-recorder.ts';
import { hangProbes } from './hang-probes.ts';

test('a pending file operation is an excuse, with a promise or a callback', async () => {
  const { isExcused } = hangProbes();
  const pipe = join(temporaryDirectory(), 'pipe');
  execFileSync('mkfifo', [pipe]);
  for (const read of [
    () => openHandle(pipe).then((file) => file.close()),
    () => promisify(open)(pipe, 'r').then(closeSync),
  ]) {
    while (isExcused()) await setImmediate();
    const reading = read();
    const isExcusedMeanwhile = isExcused();
    writeFileSync(pipe, '');
    await reading;
    assert.equal(isExcusedMeanwhile, true);
  }
});

test("the time of a probe's collection is not the thread's own", async () => {
  const memory = createRecorderMemory();
  const time = new OwnTime();
  const collection = hangProbes({ box: new FlightRecorder(memory, []) }).collectGarbage();
  time.add(1_000, readUsage(memory));
  await collection;
  assert.equal(time.ownMs, 0);
  time.add(1_000, readUsage(memory));
  assert.ok(time.ownMs > 0);
});
