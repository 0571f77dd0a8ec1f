import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { type ActorSystem, defineProtocol, message, request, supervise } from '../index.ts';

const worker = defineProtocol('worker', { tell: { crash: message() }, ask: { spin: request() } });
const SOURCE = `export default { protocol: ${JSON.stringify(worker)}, start: ({ config: { flags }, fail }) => ({
  tell: { crash: () => fail(new Error('told to crash')) },
  ask: { spin: function spinUntilReleased() { Atomics.store(flags, 0, 1); while (Atomics.load(flags, 0) === 1); return {}; } },
}) };`;

async function start(t: TestContext): Promise<{ system: ActorSystem; flags: Int32Array }> {
  const flags = new Int32Array(new SharedArrayBuffer(4));
  const module = `data:text/javascript,${encodeURIComponent(SOURCE)}`;
  const child = { protocol: worker, module, config: { flags }, stallMs: 600_000, shutdownMs: 100 };
  const system = await supervise([child], { logLevel: 'silent' });
  t.after(() => system.stop());
  return { system, flags };
}

test('a profile names the function that blocks an actor, and restarts nothing', async (t) => {
  const { system, flags } = await start(t);
  const spun = system.peer(worker).ask('spin', {}, { timeoutMs: 600_000 });
  while (Atomics.load(flags, 0) === 0) await sleep(1);
  let names: string[] = [];
  // A starved machine may take no sample in so short a time.
  while (!names.includes('spinUntilReleased'))
    names = (await system.profile(worker, 20)).nodes.map(({ callFrame }) => callFrame.functionName);
  Atomics.store(flags, 0, 0);
  assert.deepEqual(await spun, {});
  assert.equal(system.status()[0]!.restarts, 0);
});

test('a profile ends with its thread: early at a restart, and with an error at a crash', async (t) => {
  const { system } = await start(t);
  const interrupted = system.profile('worker', 300_000);
  await assert.rejects(system.profile(worker, 1), { code: 'PROFILE_FAILED', message: /another profile/ });
  await system.restartActor(worker);
  assert.equal((await interrupted).nodes[0]!.callFrame.functionName, '(root)');

  const lost = system.profile(worker, 300_000);
  system.peer(worker).tell('crash', {});
  await assert.rejects(lost, { code: 'PROFILE_FAILED', message: /has ended/ });
});

test('a profile needs a running actor and a duration', async (t) => {
  const { system } = await start(t);
  await assert.rejects(system.profile('other', 1), { code: 'ACTOR_UNKNOWN' });
  for (const durationMs of [0, 300_001, Number.NaN, undefined as never])
    await assert.rejects(system.profile(worker, durationMs), { code: 'ACTOR_SPEC_INVALID', message: /^durationMs/ });
  await system.stopActor(worker);
  await assert.rejects(system.profile(worker, 1), { code: 'ACTOR_DOWN' });
});
