/** Cancellation and pools while a thread is blocked, and so cannot receive any message. */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { defineActor, defineProtocol, request, supervise } from '../index.ts';

const PATIENT = { shutdownMs: 120_000, startTimeoutMs: 120_000, stallMs: 120_000 };
const call = request<object, object>('normal', 120_000);
const jobs = defineProtocol('jobs', { ask: { count: call, block: call, spin: call, wait: call } });
const caller = defineProtocol('caller', {});
const CELL = { begun: 0, released: 1, counted: 2, aborted: 3 };

const SOURCE = `export default { protocol: ${JSON.stringify(jobs)}, start: ({ config: cells }) => ({ ask: {
  count: () => ({ count: Atomics.add(cells, ${CELL.counted}, 1) + 1 }),
  block() { Atomics.add(cells, ${CELL.begun}, 1); Atomics.wait(cells, ${CELL.released}, 0); },
  spin(_, { signal }) { Atomics.add(cells, ${CELL.begun}, 1); while (!signal.aborted); Atomics.add(cells, ${CELL.aborted}, 1); signal.throwIfAborted(); },
  async wait(_, { signal }) {
    Atomics.add(cells, ${CELL.begun}, 1);
    await new Promise((resolve) => signal.addEventListener('abort', resolve));
    Atomics.add(cells, ${CELL.aborted}, 1);
  },
} }) };`;

async function start(t: TestContext, options: { pool?: { size: number } }, from = 'main') {
  const cells = new Int32Array(new SharedArrayBuffer(16));
  const module = `data:text/javascript,${encodeURIComponent(SOURCE)}`;
  const system = await supervise([{ protocol: jobs, module, config: cells, ...PATIENT, ...options }]);
  const release = (): void => void (Atomics.store(cells, CELL.released, 1) && Atomics.notify(cells, CELL.released));
  t.after(() => {
    release();
    return system.stop();
  });
  let peer = system.peer(jobs);
  const actor = defineActor({
    protocol: caller,
    uses: [jobs],
    start(context) {
      peer = context.peer(jobs);
      return {};
    },
  });
  if (from === 'an actor') await system.addActor({ protocol: caller, actor });
  const until = async (cell: keyof typeof CELL, value: number): Promise<void> => {
    while (Atomics.load(cells, CELL[cell]) < value) await sleep(1);
  };
  return { system, peer, release, until };
}

const ROUTES = [
  ['main', 'an actor', {}],
  ['main', 'a pool', { pool: { size: 1 } }],
  ['an actor', 'a pool', { pool: { size: 1 } }],
] as const;

for (const [from, to, options] of ROUTES) {
  test(`a call from ${from} to ${to} is skipped if it is cancelled in time, and otherwise its handler sees that`, async (t) => {
    const { system, peer, release, until } = await start(t, options, from);
    const blocked = peer.ask('block', {});
    const controller = new AbortController();
    const skipped = Array.from({ length: 20 }, () => peer.ask('count', {}, { signal: controller.signal }));
    await until('begun', 1);
    controller.abort('enough');
    for (const reply of [...skipped, peer.ask('count', {}, { signal: controller.signal })])
      await assert.rejects(reply, { name: 'AbortError', code: 'ABORT_ERR', cause: 'enough' });
    release();
    await blocked;
    assert.deepEqual(await peer.ask('count', {}), { count: 1 });

    for (const [index, type] of (['spin', 'wait'] as const).entries()) {
      const running = new AbortController();
      const reply = peer.ask(type, {}, { signal: running.signal });
      await until('begun', index + 2);
      running.abort();
      await assert.rejects(reply, { code: 'ABORT_ERR' });
      await until('aborted', index + 1);
    }
    assert.deepEqual(await peer.ask('count', {}, { signal: new AbortController().signal }), { count: 2 });
    await assert.rejects(peer.ask('count', {}, { signal: controller as never }), { code: 'VALUE_UNSUPPORTED' });
    assert.equal(system.status()[0]!.restarts, 0);
  });
}

test('a job that blocks its instance delays no other job, before or after it', async (t) => {
  const { peer, release } = await start(t, { pool: { size: 2 } });
  const count = (length: number) => Array.from({ length }, () => peer.ask('count', {}));
  // Quick answers make the pool offer jobs ahead.
  await Promise.all(count(2_000));
  const [before, blocked, after] = [count(11), peer.ask('block', {}), count(500)];
  await Promise.all([...before, ...after]);
  release();
  await blocked;
  assert.deepEqual(await peer.ask('count', {}), { count: 2_512 });
});
