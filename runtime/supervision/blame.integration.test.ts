/** An actor is restarted only for its own fault: on real threads, through the public exports. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { supervise } from '../index.ts';
import { blocker } from '../testing/actors/blocker.ts';
import { temporaryDirectory } from '../testing/temporary-directory.ts';

const module = new URL('../testing/actors/blocker.ts', import.meta.url).href;
const SMALL = { stallMs: 600_000, maxHeapMb: 128, maxExternalMb: 128 };

async function start(t: TestContext, limits: Partial<typeof SMALL>) {
  const gate = new Int32Array(new SharedArrayBuffer(8));
  const child = { protocol: blocker, module, config: { gate }, ...limits };
  const system = await supervise([child], { maxRestarts: 0, logLevel: 'silent' });
  const open = (): void => {
    Atomics.store(gate, 0, 1);
    Atomics.notify(gate, 0);
  };
  t.after(() => {
    open();
    return system.stop();
  });
  return {
    open,
    failure: system.failed.catch(({ message }: Error) => message),
    ask: (type: keyof typeof blocker.ask, amount: number) => system.peer(blocker).ask(type, { amount }),
    async blocked() {
      while (Atomics.load(gate, 1) === 0) await sleep(10);
    },
  };
}

/** Runs statements in a process of their own, with `peer` and `system`. Its actor may block for 1000 ms. */
async function runProgram(command: readonly string[], statements: string): Promise<string> {
  const file = join(temporaryDirectory(), 'main.mjs');
  const source = `import { supervise } from '${new URL('../index.ts', import.meta.url)}';
    import { blocker } from '${module}';
    const system = await supervise([{ protocol: blocker, module: '${module}', config: {}, stallMs: 1_000 }]);
    const peer = system.peer(blocker);
    ${statements}`;
  writeFileSync(file, source);
  return (await promisify(execFile)(command[0]!, [...command.slice(1), file])).stderr;
}

test('handlers that only together exceed the stall timeout are no stall, but a deadlock is', async (t) => {
  const { ask, failure } = await start(t, { stallMs: 1_000 });
  await Promise.all(Array.from({ length: 64 }, () => ask('sleep', 35)));
  await assert.rejects(ask('sleep', Infinity));
  assert.match(await failure, /blocked for 1000 ms, the limit of stallMs/);
});

test('buffers count only while they are in use', async (t) => {
  const { ask, failure } = await start(t, { stallMs: 1_000, maxExternalMb: 32 });
  await Promise.all([ask('hold', 40), ask('release', 0)]);
  // Several heartbeats pass.
  for (let i = 0; i < 20; i++) await ask('sleep', 50);
  await ask('hold', 40);
  assert.match(await failure, /in buffers, more than the 32 MiB that maxExternalMb allows/);
});

test('of three blocked actors in a growing process, only the one that hoards is ended', async (t) => {
  const [sleeper, churner, hoarder] = [await start(t, SMALL), await start(t, SMALL), await start(t, SMALL)];
  const answers = Promise.all([sleeper.ask('sleep', Infinity), churner.ask('churn', 4)]);
  await Promise.all([sleeper.blocked(), churner.blocked()]);
  const loaded = Buffer.alloc(160 << 20, 1);
  await assert.rejects(hoarder.ask('hoard', 2_048));
  assert.match(await hoarder.failure, /grew by \d+ MiB .* 128 MiB that maxHeapMb or maxExternalMb allows/);
  sleeper.open();
  churner.open();
  await answers;
  assert.equal(loaded.at(-1), 1);
});

test('a slow flush is reported and awaited', async () => {
  const slowDisk = join(temporaryDirectory(), 'slow-disk.cjs');
  writeFileSync(
    slowDisk,
    `require('fs').fsyncSync = (ms) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);`,
  );
  const statements = `await peer.ask('flush', { amount: 4_000 }); await system.stop();`;
  assert.match(await runProgram([process.execPath, '--require', slowDisk], statements), /waiting for the disk/);
});

test('an actor that waits for a core finishes its work', {
  skip: process.platform !== 'linux' && 'Linux only',
}, async () => {
  const [, core] = /Cpus_allowed_list:\s*(\d+)/.exec(readFileSync('/proc/self/status', 'utf8'))!;
  // The main thread takes the only core, and still runs its checks.
  const statements = `const answer = peer.ask('compute', { amount: 40 });
    for (const endMs = Date.now() + 2_000; Date.now() < endMs; ) await new Promise(setImmediate);
    await answer;
    await system.stop();`;
  await runProgram(['taskset', '-c', core!, process.execPath], statements);
});
