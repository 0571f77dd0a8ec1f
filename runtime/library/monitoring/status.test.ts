import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { type ChildStatus, defineActor, defineProtocol, message, request, supervise } from '../../index.ts';

const QUIET = { logLevel: 'silent' } as const;
const protocol = defineProtocol('worker', {
  tell: { crash: message() },
  ask: { work: request('normal', 120_000), fail: request() },
});
const front = defineProtocol('front', { ask: { forward: request() } });
/** Timers may fire up to a millisecond early. */
const [HOLD_MS, AT_LEAST_MS] = [22, 20];

/** An actor on this thread. `work` and `start` wait for these hooks. */
function childOf(hooks: { work?: () => unknown; start?: (incarnation: number) => unknown } = {}) {
  const actor = defineActor({
    protocol,
    async start({ incarnation }) {
      await hooks.start?.(incarnation);
      const fail = (): never => assert.fail('told to');
      return { tell: { crash: fail }, ask: { work: async () => ({ value: await hooks.work?.() }), fail } };
    },
  });
  return { protocol, actor };
}

function countsOf({ restarts, errors, waiting, running }: ChildStatus): object {
  assert.equal(waiting.count, running.count);
  return { restarts, errors, calls: running.count };
}

test('status counts the time for which calls wait and run, as plain data', async () => {
  await using system = await supervise([childOf({ work: () => sleep(HOLD_MS) })], QUIET);
  const peer = system.peer(protocol);
  await Promise.all([peer.ask('work', {}), assert.rejects(peer.ask('fail', {}))]);
  const status = system.status()[0]!;
  assert.deepEqual(JSON.parse(JSON.stringify(status)), status);
  assert.deepEqual(countsOf(status), { restarts: 0, errors: 1, calls: 2 });
  for (const { sumMs, buckets } of [status.waiting, status.running]) {
    assert.ok(sumMs >= AT_LEAST_MS);
    assert.ok(buckets.find(({ upToMs }) => upToMs === 10)!.count <= 1);
    assert.deepEqual(buckets.at(-1), { upToMs: 60_000, count: 2 });
  }
  assert.partialDeepStrictEqual(status, { cpuMs: 0, heapBytes: 0, externalBytes: 0 });
});

for (const pool of [undefined, { size: 1 }]) {
  const kind = pool ? 'a pool' : 'an actor';

  test(`the totals of ${kind} outlast a crash, and the wait for the restart counts`, async () => {
    const start = (incarnation: number): unknown => incarnation > 1 && sleep(HOLD_MS);
    await using system = await supervise([{ ...childOf({ start }), ...(pool && { pool }) }], QUIET);
    system.peer(protocol).tell('crash', {});
    await system.peer(protocol).ask('work', {});
    const status = system.status()[0]!;
    assert.deepEqual(countsOf(status), { restarts: 1, errors: 1, calls: 2 });
    assert.ok(status.waiting.sumMs >= AT_LEAST_MS);
  });

  test(`${kind} does not count a call that was cancelled before its turn`, async () => {
    await using system = await supervise([{ ...childOf(), ...(pool && { pool }) }], QUIET);
    const controller = new AbortController();
    const cancelled = system.peer(protocol).ask('work', {}, { signal: controller.signal });
    controller.abort();
    await assert.rejects(cancelled, { code: 'ABORT_ERR' });
    await system.peer(protocol).ask('work', {});
    assert.deepEqual(countsOf(system.status()[0]!), { restarts: 0, errors: 0, calls: 1 });
  });
}

test("another actor's call to a pool counts once, and waits from when that actor made it", async () => {
  const actor = defineActor({
    protocol: front,
    uses: [protocol],
    start: ({ peer }) => ({
      ask: {
        forward() {
          const reply = peer(protocol).ask('work', {});
          Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, HOLD_MS);
          return reply;
        },
      },
    }),
  });
  await using system = await supervise(
    [
      { ...childOf(), pool: { size: 2 } },
      { protocol: front, actor },
    ],
    QUIET,
  );
  await system.peer(front).ask('forward', {});
  const status = system.status()[0]!;
  assert.deepEqual(countsOf(status), { restarts: 0, errors: 0, calls: 1 });
  assert.ok(status.waiting.sumMs >= AT_LEAST_MS);
});

test("a pool's totals keep what its removed instances counted", async () => {
  await using system = await supervise([{ ...childOf(), pool: { size: 3 } }], { ...QUIET, maxRestarts: 100 });
  const keys = [...Array(8).keys()];
  for (const key of keys) system.peer(protocol).tell('crash', {}, { key });
  await Promise.all(keys.map((key) => system.peer(protocol).ask('work', {}, { key })));
  const before = system.status()[0]!;
  assert.deepEqual(countsOf(before), { restarts: 8, errors: 8, calls: 16 });
  assert.ok(before.pool!.instances.every(({ restarts }) => restarts > 0));
  await system.resize(protocol, 1);
  assert.deepEqual(countsOf(system.status()[0]!), countsOf(before));
  await system.restartActor(protocol);
  const after = system.status()[0]!;
  assert.deepEqual(countsOf(after), { restarts: 9, errors: 8, calls: 16 });
  assert.deepEqual(after.running.buckets, before.running.buckets);
});
