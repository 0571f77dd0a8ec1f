import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { defineProtocol, request, supervise } from '../../index.ts';

const protocol = defineProtocol('worker', { ask: { run: request('normal', 120_000) } });
const CPU_MS = 200;
/** Linux counts in ticks of 10 ms, for each of user and system time. */
const TICKS_MS = 20;

/** `run` computes for CPU_MS, stores its thread's CPU time in `config`, and then ends as it is told. */
const SOURCE = `const cpuMs = () => { const { user, system } = process.threadCpuUsage(); return (user + system) / 1000; };
export default { protocol: ${JSON.stringify(protocol)}, start: ({ config }) => ({ ask: {
  run({ ending }) {
    for (const endMs = cpuMs() + ${CPU_MS}; cpuMs() < endMs; );
    Atomics.store(config, 0, cpuMs());
    if (ending === 'exit') process.exit(1);
    if (ending === 'throw') return new Promise(() => setImmediate(() => { throw new Error('told to'); }));
    Atomics.wait(config, 1, 0);
  },
} }) };`;

async function start(options = {}) {
  const config = new Int32Array(new SharedArrayBuffer(8));
  const module = `data:text/javascript,${encodeURIComponent(SOURCE)}`;
  const system = await supervise([{ protocol, module, config, ...options }], { logLevel: 'silent' });
  return { system, config, status: () => system.status()[0]! };
}

const ON_LINUX = { skip: process.platform !== 'linux' };

test('status has the CPU time and the heap of a blocked actor', ON_LINUX, async (t) => {
  const { system, config, status } = await start({ stallMs: 120_000 });
  t.after(() => system.stop());
  const reply = system.peer(protocol).ask('run', {});
  while (Atomics.load(config, 0) === 0) await sleep(5);
  const { cpuMs, heapBytes, externalBytes } = status();
  Atomics.store(config, 1, 1);
  Atomics.notify(config, 1);
  await reply;
  assert.ok(cpuMs >= config[0]! - TICKS_MS, `${cpuMs} of ${config[0]}`);
  assert.ok(heapBytes > 1e6 && externalBytes > 0);
});

for (const ending of ['exit', 'throw', 'stall']) {
  test(`a pool keeps the CPU time of a thread after its ${ending}`, ending === 'stall' ? ON_LINUX : {}, async (t) => {
    const { system, config, status } = await start({ pool: { size: 1 }, stallMs: 1_000 });
    t.after(() => system.stop());
    await assert.rejects(system.peer(protocol).ask('run', { ending }), { code: 'ACTOR_RESTARTED' });
    const { cpuMs } = status();
    assert.ok(cpuMs >= config[0]! - TICKS_MS, `${cpuMs} of ${config[0]}`);
    await system.stopActor(protocol);
    assert.ok(status().cpuMs >= cpuMs);
    assert.equal(status().heapBytes, 0);
  });
}
