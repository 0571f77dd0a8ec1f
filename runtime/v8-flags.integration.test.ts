// @every-node: V8's flags differ
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { EXTENSION } from './built.ts';
import { temporaryDirectory } from './testing/temporary-directory.ts';

/** Prints what its flags do before and after an actor has held 80 MB, and has then leaked. */
const PROGRAM = `
import { once } from 'node:events';
import { cachedDataVersionTag } from 'node:v8';
import { isMainThread, Worker } from 'node:worker_threads';
import { defineProtocol, request, supervise } from '${new URL(`./index${EXTENSION}`, import.meta.url)}';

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
