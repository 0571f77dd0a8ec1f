import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { temporaryDirectory } from './testing/temporary-directory.ts';

/** Prints what its flags do before and after an actor has held 80 MB, and has then leaked. */
const PROGRAM = `
import { once } from 'node:events';
import { cachedDataVersionTag } from 'node:v8';
import { isMainThread, Worker } from 'node:worker_threads';
import { defineProtocol, request, supervise } from '${new URL('./index.ts', import.meta.url)}';

const protocol = defineProtocol('hoarder', { ask: { take: request('normal', 600_000) } });
const held = [];
const take = () => ({ count: held.push(new Array(10_000_000).fill(1)) });
export default { protocol, start: () => ({ ask: { take } }) };

async function observeFlags() {
  const source = 'worker_threads.parentPort.postMessage([typeof gc, v8.getHeapStatistics().heap_size_limit])';
  const imports = 'const worker_threads = require("worker_threads"), v8 = require("v8");';
  const [seen] = await once(new Worker(imports + source, { eval: true }), 'message');
  return [cachedDataVersionTag(), ...seen];
}

if (isMainThread) {
  const before = await observeFlags();
  const system = await supervise([{ protocol, module: import.meta.url, maxHeapMb: 128 }], { maxRestarts: 0 });
  const failed = system.failed.catch(({ message }) => message);
  await system.peer(protocol).ask('take', {});
  system.peer(protocol).ask('take', {}).catch(() => undefined);
  console.log(JSON.stringify({ reason: await failed, before, after: await observeFlags() }));
}`;

for (const NODE_OPTIONS of ['', '--expose-gc --max-old-space-size=48']) {
  test(`the library enforces its own heap limit, and keeps a program's flags: ${NODE_OPTIONS || 'none'}`, async () => {
    const file = join(temporaryDirectory(), 'main.mjs');
    writeFileSync(file, PROGRAM);
    const { stdout } = await promisify(execFile)(process.execPath, [file], { env: { NODE_OPTIONS } });
    const { reason, before, after } = JSON.parse(stdout);
    assert.deepEqual(after, before);
    assert.match(reason, /in its heap, more than the 128 MiB that maxHeapMb allows/);
  });
}

/** Prints what a new thread sees before and after the process becomes a node. */
const NODE = `
import { once } from 'node:events';
import { getHeapStatistics } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { isMainThread, parentPort, Worker } from 'node:worker_threads';
import { adoptNodeFlags } from '${new URL('./v8-flags.ts', import.meta.url)}';

const usedBytes = () => getHeapStatistics().used_heap_size;

/** The ratio of the heap's sizes around a collection. Symbols begin in the old generation, so only a full one frees them. */
function measureGrowth() {
  globalThis.live = Array.from({ length: 16 }, () => new Array(2 ** 17).fill(0));
  for (let collections = 0; ; ) {
    const before = usedBytes();
    for (let i = 0; i < 10_000; i++) globalThis.garbage = Symbol();
    // The first limit does not depend on the live size.
    if (usedBytes() < before - 4e6 && ++collections === 2) return before / usedBytes();
  }
}

async function observeThread() {
  const resourceLimits = { maxOldGenerationSizeMb: 256, maxYoungGenerationSizeMb: 4 };
  return (await once(new Worker(new URL(import.meta.url), { resourceLimits }), 'message'))[0];
}

if (isMainThread) {
  const before = await observeThread();
  adoptNodeFlags(Number(process.argv[2]) || undefined);
  console.log(JSON.stringify([before, await observeThread()]));
} else parentPort.postMessage({ doublings: Math.floor(Math.log2(measureGrowth())), gc: runInNewContext('typeof gc') });`;

for (const [percent, doublings] of [
  ['', 1],
  ['400', 2],
] as const)
  test(`a node's threads let their heaps grow ${2 ** doublings}-fold between collections, and can force one`, async () => {
    const file = join(temporaryDirectory(), 'main.mjs');
    writeFileSync(file, NODE);
    // A collection in the background would end later on a busy machine.
    const { stdout, stderr } = await promisify(execFile)(process.execPath, ['--no-incremental-marking', file, percent]);
    assert.equal(stderr, '', 'V8 knows every flag');
    assert.deepEqual(JSON.parse(stdout), [
      { doublings: 0, gc: 'undefined' },
      { doublings, gc: 'function' },
    ]);
  });
