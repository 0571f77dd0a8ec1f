/** Children at run time, and the commands for a pool. Its calls are checked in test/contracts/actors/pools/. */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { type ActorContext, defineActor, defineProtocol, listen, message, request, supervise } from '../index.ts';

const PATIENT = { shutdownMs: 120_000, startTimeoutMs: 120_000 };
const named = defineProtocol('named', {
  ask: { name: request<object, { name: string }>('normal', 120_000) },
  emit: { asked: message<{ name: string }>() },
});
const watcher = defineProtocol('watcher', { ask: { call: request<object, { heard: string[] }>('normal', 120_000) } });

type Hook = (name: string) => unknown;

function namedChild(hooks: { start?: Hook; ask?: Hook; stop?: Hook; rebound?: Hook } = {}) {
  const actor = defineActor({
    protocol: named,
    async start({ name, emit }: ActorContext<typeof named>) {
      await hooks.start?.(name);
      const ask = async () => {
        await hooks.ask?.(name);
        emit('asked', { name });
        return { name };
      };
      return { ask: { name: ask }, stop: () => hooks.stop?.(name), rebound: (peer) => void hooks.rebound?.(peer) };
    },
  });
  return { protocol: named, actor, ...PATIENT };
}

const WATCHER = {
  protocol: watcher,
  ...PATIENT,
  actor: defineActor({
    protocol: watcher,
    uses: [named],
    listens: [named],
    start({ peer }) {
      let hear: (name: string) => void;
      const call = async () => {
        const event = new Promise<string>((resolve) => (hear = resolve));
        return { heard: [(await peer(named).ask('name', {})).name, await event] };
      };
      return { ask: { call }, on: listen(named, { asked: ({ name }) => hear(name) }), parallel: { normal: 2 } };
    },
  }),
};

async function start(t: TestContext, children: Parameters<typeof supervise>[0] = []) {
  const system = await supervise(children, { logLevel: 'silent' });
  t.after(() => system.stop());
  return system;
}

test('one protocol serves several added children, and a removed one finishes its messages first', async (t) => {
  const system = await start(t);
  const events: string[] = [];
  const on = listen(named, { asked: ({ name }) => events.push(name) });
  const [a, b] = await Promise.all(['a', 'b'].map((name) => system.addActor(namedChild(), { name, on })));
  await assert.rejects(system.addActor(namedChild(), { name: 'a' }), { message: /Two children are named a/ });
  const last = a!.ask('name', {});
  await system.removeActor('a');
  assert.deepEqual([await last, await b!.ask('name', {})], [{ name: 'a' }, { name: 'b' }]);
  assert.deepEqual(
    system.status().map(({ name, up, restarts }) => ({ name, up, restarts })),
    [{ name: 'b', up: true, restarts: 0 }],
  );
  await assert.rejects(system.removeActor('a'), { code: 'ACTOR_UNKNOWN' });
  const again = await system.addActor(namedChild(), { name: 'a' });
  await assert.rejects(a!.ask('name', {}), { code: 'ACTOR_DOWN' });
  assert.deepEqual(await again.ask('name', {}), { name: 'a' });
  await system.stop();
  assert.deepEqual(events, ['a', 'b']);
  await assert.rejects(system.addActor(namedChild()), { code: 'SUPERVISOR_STOPPED' });
});

for (const [pool, name] of [
  [{}, 'named'],
  [{ pool: { size: 1 } }, 'named#1'],
] as const) {
  test(`an added child calls and hears ${name}, which does not take that for a restart`, async (t) => {
    const rebounds: string[] = [];
    const system = await start(t, [{ ...namedChild({ rebound: (peer) => rebounds.push(peer) }), ...pool }]);
    for (const _ of [1, 2]) {
      assert.deepEqual(await (await system.addActor(WATCHER)).ask('call', {}), { heard: [name, name] });
      await system.removeActor(watcher);
    }
    assert.deepEqual(rebounds, []);
    await assert.rejects(system.removeActor(named), { code: 'ACTOR_SPEC_INVALID', message: /stopActor/ });
  });
}

test('a child that cannot start leaves nothing, and one that another needs stays', async (t) => {
  const system = await start(t);
  await assert.rejects(system.addActor(WATCHER), { code: 'ACTOR_SPEC_INVALID', message: /watcher needs named/ });
  const failing = namedChild({ start: () => Promise.reject(new RangeError('no')) });
  await assert.rejects(system.addActor(failing), { name: 'RangeError' });
  await assert.rejects(system.addActor({ ...failing, pool: { size: 2 } }), { name: 'RangeError' });
  assert.deepEqual(system.status(), []);
  await system.addActor({ ...namedChild(), pool: { size: 2 } });
  await system.addActor(WATCHER);
  await assert.rejects(system.removeActor(named), { message: /needed by watcher/ });
  await system.removeActor(watcher);
  await system.removeActor(named);
  assert.deepEqual(system.status(), []);
});

test('a child that is slow to start delays no restart, and a stop ends its start', async (t) => {
  const system = await start(t, [namedChild()]);
  let finish = (): void => undefined;
  const slow = namedChild({ start: () => new Promise<void>((resolve) => (finish = resolve)) });
  const adding = assert.rejects(system.addActor(slow, { name: 'slow' }), { code: 'SUPERVISOR_STOPPED' });
  await system.restartActor(named);
  const stopping = system.stop();
  await new Promise(setImmediate);
  finish();
  await Promise.all([stopping, adding]);
});

test('a pool grows and shrinks without a restart, and keeps its size if an instance cannot start', async (t) => {
  const log: string[] = [];
  const hooks = {
    start: (name: string) => (name === 'named#4' ? Promise.reject(new RangeError('no')) : log.push(`+${name.at(-1)}`)),
    stop: (name: string) => log.push(`-${name.at(-1)}`),
  };
  const system = await start(t, [{ ...namedChild(hooks), pool: { size: 1 } }]);
  const names = async (): Promise<string> => {
    const replies = await Promise.all([...Array(40).keys()].map((key) => system.peer(named).ask('name', {}, { key })));
    return [...new Set(replies.map(({ name }) => name.at(-1)))].sort().join('');
  };
  await system.resize(named, 3);
  assert.equal(await names(), '123');
  await assert.rejects(system.resize(named, 4), { name: 'RangeError' });
  await assert.rejects(system.resize(named, 0), { code: 'ACTOR_SPEC_INVALID' });
  await system.resize(named, 2);
  assert.equal(await names(), '12');
  assert.deepEqual(log, ['+1', '+2', '+3', '-3']);
  await system.stopActor(named);
  await assert.rejects(names(), { code: 'ACTOR_DOWN' });
  await system.resize(named, 1);
  await system.startActor(named);
  const instances = [{ name: 'named#1', up: true, restarts: 0 }];
  assert.equal(system.status()[0]!.pool!.instances.length, 1);
  assert.partialDeepStrictEqual(system.status(), [
    { name: 'named', up: true, restarts: 1, pool: { pending: 0, instances } },
  ]);
});

test('a full pool refuses calls until it has room, and a call that timed out in its queue never begins', async (t) => {
  const finishes: (() => void)[] = [];
  let began = (): void => undefined;
  const ask = () => new Promise<void>((resolve) => finishes.push(resolve) && began());
  const system = await start(t, [{ ...namedChild({ ask }), pool: { size: 1, maxPending: 2 } }]);
  const peer = system.peer(named);
  const first = peer.ask('name', {});
  await new Promise<void>((resolve) => (began = resolve));
  const late = assert.rejects(peer.ask('name', {}, { timeoutMs: 1 }), { code: 'DEADLINE_EXCEEDED' });
  assert.equal(peer.ready, false);
  await assert.rejects(peer.ask('name', {}), { code: 'MAILBOX_FULL' });
  await Promise.all([peer.room(), late]);
  finishes[0]!();
  await first;
  await system.stop();
  assert.equal(finishes.length, 1);
});

test('a pool starts and stops in its place among the children, and restarts as a dependent', async (t) => {
  const log: string[] = [];
  const hooks = { start: () => log.push('start'), ask: () => log.push('ask'), stop: () => log.push('stop') };
  const first = defineProtocol('first', {});
  const early = defineActor({ protocol: first, start: () => ({ stop: () => log.push('first') }) });
  const late = defineActor({
    protocol: watcher,
    uses: [named],
    start({ peer }) {
      const ask = () => peer(named).ask('name', {});
      return { ask: { call: () => ({ heard: [] }) }, ready: ask, stop: ask };
    },
  });
  const system = await start(t, [
    { protocol: first, actor: early, dependents: ['named'], ...PATIENT },
    { ...namedChild(hooks), pool: { size: 2 } },
    { protocol: watcher, actor: late, ...PATIENT },
  ]);
  assert.equal(log.splice(0).join(), 'start,start,ask');
  await system.restartActor(first);
  assert.equal(log.splice(0).join(), 'stop,stop,first,start,start');
  await system.stop();
  assert.equal(log.join(), 'ask,stop,stop,first');
});

test('if an instance hangs too often, the supervisor gives up and the waiting calls fail', async () => {
  const child = { ...namedChild({ ask: () => new Promise(() => {}) }), pool: { size: 1 }, handlerTimeoutMs: 10 };
  const system = await supervise([child], { logLevel: 'silent', maxRestarts: 0 });
  const calls = Promise.allSettled([1, 2, 3].map(() => system.peer(named).ask('name', {})));
  await assert.rejects(system.failed, { code: 'INTENSITY_EXCEEDED', message: /named#1 .* HANDLER_STUCK/ });
  for (const call of await calls) assert.match(Object(call).reason.code, /^(SUPERVISOR_STOPPED|ACTOR_RESTARTED)$/);
});
