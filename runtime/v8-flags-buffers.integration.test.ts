import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { temporaryDirectory } from './testing/temporary-directory.ts';

/** Prints the most MB of dead buffers that a node's thread has held, if each outlives the young generation. */
const BUFFERS = `
import { getHeapStatistics } from 'node:v8';
import { isMainThread, Worker } from 'node:worker_threads';
import { adoptNodeFlags } from '${new URL('./v8-flags.ts', import.meta.url)}';

if (isMainThread) {
  adoptNodeFlags(Number(process.argv[2]));
  new Worker(new URL(import.meta.url));
} else {
  globalThis.live = Array.from({ length: 32 }, () => new Array(2 ** 17).fill(0));
  gc();
  let mostBytes = 0;
  for (let step = 0; step < 200; step++) {
    globalThis.buffer = new ArrayBuffer(4 * 2 ** 20);
    for (let n = 0; n < 2; n++) gc({ type: 'minor' });
    mostBytes = Math.max(mostBytes, getHeapStatistics().external_memory);
    await new Promise(setImmediate);
  }
  console.log(Math.round(mostBytes / 2 ** 20));
}`;

test("dead buffers may take a heap's growth only where memory is ample, and are then still collected", async (t) => {
  if (!process.versions.v8.startsWith('14.6.')) return t.skip('needs the V8 of Node.js 26');
  const file = join(temporaryDirectory(), 'main.mjs');
  writeFileSync(file, BUFFERS);
  const mostMb = async (percent: string): Promise<number> =>
    Number((await promisify(execFile)(process.execPath, ['--single-threaded-gc', file, percent])).stdout);
  const [usualMb, ampleMb] = await Promise.all([mostMb('150'), mostMb('400')]);
  // The heap has about 36 MB, and the buffers 800 MB in all.
  assert.ok(usualMb < 128 && ampleMb > 128 && ampleMb < 256, `${usualMb} and ${ampleMb} MB`);
});
