/** However an actor gets a WebAssembly memory, that counts once, and only while the actor keeps it. */
import assert from 'node:assert/strict';
import { EventEmitter, once } from 'node:events';
import { type TestContext, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { defineProtocol, LONG_TIMEOUTS, QUIET, request, supervise, TIMEOUT_MS } from '../actors/library.ts';
import { KERNEL } from './kernel.ts';

const protocol = defineProtocol('holder', { ask: { run: request<object, object>('normal', TIMEOUT_MS) } });
const LIMIT_MB = 64;

/** Each gives a memory of one page, which can grow to 256 MiB. */
const SOURCES = {
  'an instance': 'new WebAssembly.Instance(new WebAssembly.Module(KERNEL)).exports.memory',
  'WebAssembly.instantiate': '(await WebAssembly.instantiate(KERNEL)).instance.exports.memory',
  'its constructor': 'new WebAssembly.Memory({ initial: 1 })',
  'its constructor, to share it': 'new WebAssembly.Memory({ initial: 1, maximum: 4096, shared: true })',
};

/** Starts an actor whose handler has this body. */
async function start(t: TestContext, body: string, maxHeapMb = 1_024) {
  const source = `const KERNEL = Buffer.from('${KERNEL.toString('hex')}', 'hex');
    const kept = [];
    const run = async ({ pages, isKept }) => { ${body} };
    export default { protocol: ${JSON.stringify(protocol)}, start: () => ({ ask: { run } }) };`;
  const module = `data:text/javascript,${encodeURIComponent(source)}`;
  const crashes = new EventEmitter();
  const system = await supervise([{ protocol, module, ...LONG_TIMEOUTS, maxHeapMb, maxExternalMb: LIMIT_MB }], {
    ...QUIET,
    onCrash: ({ error }) => void crashes.emit('crash', error),
  });
  t.after(() => system.stop());
  return {
    run: (mb: number, isKept = false) => system.peer(protocol).ask('run', { pages: 16 * mb, isKept }),
    crash: once(crashes, 'crash').then(([error]) => error),
  };
}

function assertCounted({ code, data }: { code: string; data: { external_bytes: number } }, mb: number): void {
  assert.equal(code, 'ACTOR_OUT_OF_MEMORY');
  const countedMb = data.external_bytes / 2 ** 20;
  assert.ok(countedMb >= mb && countedMb < mb + 16, `${countedMb} MiB for ${mb}`);
}

/** Statements that create this many memories, grow each by `pages`, and keep them if asked to. */
const churn = (memory: string, count: number): string =>
  `for (let i = 0; i < ${count}; i++) { const memory = ${memory}; memory.grow(pages); if (isKept) kept.push(memory); }`;

async function checkPool(t: TestContext, memory: string): Promise<void> {
  const create = `while (kept.length < 40) kept.push(${memory});`;
  const { run, crash } = await start(t, `${create} kept[0].grow(pages); kept[20].grow(pages); kept[39].grow(pages);`);
  await run(0);
  await run(33);
  assertCounted(await crash, 99);
}

async function checkChurn(t: TestContext, memory: string): Promise<void> {
  const { run, crash } = await start(t, churn(memory, 50));
  // A leak is found after two heartbeats, which come once a second. Each batch drops eight times the limit.
  for (const endMs = Date.now() + 3_500; Date.now() < endMs; await sleep(20)) await run(10);
  await run(2, true);
  assertCounted(await crash, 100);
}

test('WebAssembly memory', { concurrency: true, timeout: TIMEOUT_MS }, async (suite) => {
  await Promise.all(
    Object.entries(SOURCES).flatMap(([name, memory]) => [
      suite.test(`from ${name} counts once, as any member of a pool grows`, (t) => checkPool(t, memory)),
      suite.test(`from ${name} counts only while it is kept`, (t) => checkChurn(t, memory)),
    ]),
  );

  await suite.test('counts while its module never returns', async (t) => {
    const { run, crash } = await start(
      t,
      'new WebAssembly.Instance(new WebAssembly.Module(KERNEL)).exports.leak();',
      LIMIT_MB,
    );
    await assert.rejects(run(0), { code: 'ACTOR_RESTARTED' });
    assert.equal((await crash).code, 'ERR_WORKER_OUT_OF_MEMORY');
  });
});
