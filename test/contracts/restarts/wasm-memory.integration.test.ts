// @every-node: only Node.js 20 reports WebAssembly memory by itself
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
    const run = async ({ pages }) => { ${body} };
    export default { protocol: ${JSON.stringify(protocol)}, start: () => ({ ask: { run } }) };`;
  const module = `data:text/javascript,${encodeURIComponent(source)}`;
  const crashes = new EventEmitter();
  const system = await supervise([{ protocol, module, ...LONG_TIMEOUTS, maxHeapMb, maxExternalMb: LIMIT_MB }], {
    ...QUIET,
    onCrash: ({ error }) => void crashes.emit('crash', error),
  });
  t.after(() => system.stop());
  return {
    run: (mb: number) => system.peer(protocol).ask('run', { pages: 16 * mb }),
    crash: once(crashes, 'crash').then(([error]) => error),
  };
}

function assertCounted({ code, data }: { code: string; data: { external_bytes: number } }, mb: number): void {
  assert.equal(code, 'ACTOR_OUT_OF_MEMORY');
  const countedMb = data.external_bytes / 2 ** 20;
  assert.ok(countedMb >= mb && countedMb < mb + 16, `${countedMb} MiB for ${mb}`);
}

test('WebAssembly memory', { concurrency: true, timeout: TIMEOUT_MS }, async (suite) => {
  const counted = Object.entries(SOURCES).map(([name, memory]) =>
    suite.test(`from ${name} counts once`, async (t) => {
      const { run, crash } = await start(t, `kept.push(${memory}); kept[0].grow(pages);`);
      await run(100);
      assertCounted(await crash, 100);
    }),
  );
  const many = 'for (let i = 0; i < 50; i++) kept.push(new WebAssembly.Memory({ initial: pages }));';
  await Promise.all([
    ...counted,
    suite.test('counts if one task creates many', async (t) => {
      const { run, crash } = await start(t, many);
      await run(2);
      assertCounted(await crash, 100);
    }),
    suite.test('does not count as garbage', async (t) => {
      const { run, crash } = await start(t, `kept.length = 0; ${many} kept.length = pages === 32 ? 50 : 0;`);
      await run(10);
      // A leak is found after two heartbeats, which come once a second.
      await sleep(3_000);
      await run(2);
      assertCounted(await crash, 100);
    }),
  ]);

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
