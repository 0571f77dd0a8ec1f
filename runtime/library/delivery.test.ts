/** The errors and limits of delivery, one at a time. test/contracts/actors/ checks arbitrary schedules. */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { setImmediate as nextTurn, setTimeout } from 'node:timers/promises';
import {
  type ActorContext,
  defineActor,
  defineProtocol,
  listen,
  message,
  request,
  supervise,
  transfer,
} from '../index.ts';

const PATIENT = { shutdownMs: 120_000, startTimeoutMs: 120_000 };
type Job = { does?: 'crash' | 'hang'; bytes?: Uint8Array; rows?: number };
const protocolOf = (name: string) =>
  defineProtocol(name, {
    tell: { run: message<Job>() },
    ask: { run: request<Job, number>('normal', 120_000) },
    emit: { row: message() },
  });
const [store, front] = [protocolOf('store'), protocolOf('front')];

/** Replies with its incarnation. */
const STORE = {
  protocol: store,
  ...PATIENT,
  actor: defineActor({
    protocol: store,
    start({ incarnation, fail, emit }: ActorContext<typeof store>) {
      const run = ({ does, rows = 0 }: Job) => {
        for (let row = 0; row < rows; row++) emit('row', {});
        if (does === 'crash') fail(new RangeError('a bug'));
        return does ? new Promise<never>(() => {}) : incarnation;
      };
      return { tell: { run }, ask: { run } };
    },
  }),
};

const FRONT = {
  protocol: front,
  ...PATIENT,
  actor: defineActor({
    protocol: front,
    uses: [store],
    start({ peer }) {
      const run = (job: Job) => peer(store).ask('run', job);
      return { tell: { run }, ask: { run } };
    },
  }),
};

async function start(t: TestContext, children: Parameters<typeof supervise>[0], options = {}) {
  const system = await supervise(children, { logLevel: 'silent', ...options });
  t.after(() => system.stop().catch(() => undefined));
  return system;
}

const outcomes = (calls: Promise<unknown>[]) =>
  Promise.all(calls.map((call) => call.catch(({ code, data, cause }) => `${code} ${data.has_begun} ${cause?.name}`)));

for (const [kind, options] of Object.entries({ 'an actor': {}, 'a pool': { pool: { size: 1 } } })) {
  test(`a crash of ${kind} fails the call that had begun, and one whose buffer it took along`, async (t) => {
    const peer = (await start(t, [{ ...STORE, ...options }])).peer(store);
    const large = () => new Uint8Array(1 << 20);
    const jobs: Job[] = [{ does: 'crash' }, {}, { bytes: large() }, { bytes: transfer(large()) }];
    // A pool keeps a large job until an instance is free.
    const transferred = 'pool' in options ? 2 : 'ACTOR_RESTARTED false RangeError';
    const expected = ['ACTOR_RESTARTED true RangeError', 2, 2, transferred];
    assert.deepEqual(await outcomes(jobs.map((job) => peer.ask('run', job))), expected);
    assert.equal(await peer.ask('run', {}), 2);
  });

  test(`${kind} that crashes too often can fail alone, and be started again`, async (t) => {
    const crashes: boolean[] = [];
    const onCrash = ({ willRestart }: { willRestart: boolean }) => crashes.push(willRestart);
    const system = await start(t, [{ ...STORE, ...options, failsAlone: true }, FRONT], { maxRestarts: 0, onCrash });
    const peer = system.peer(store);
    const [first, second] = await outcomes([peer.ask('run', { does: 'crash' }), peer.ask('run', {})]);
    assert.deepEqual(
      [first, second, crashes],
      ['ACTOR_RESTARTED true RangeError', 'ACTOR_DOWN false CodedError', [false]],
    );
    assert.throws(
      () => peer.tell('run', {}),
      (error) => Object(error).cause.code === 'INTENSITY_EXCEEDED',
    );
    // The front has begun, so its caller must not take this for a call that had no effect.
    await assert.rejects(system.peer(front).ask('run', {}), { data: { peer: 'store', has_begun: true } });
    await system.startActor(store);
    assert.ok(await system.peer(front).ask('run', {}));
  });

  test(`a stop of ${kind} rejects if it gives up a message, and a restart keeps those that had not begun`, async (t) => {
    const losses: number[] = [];
    const onLoss = ({ count }: { count: number }) => losses.push(count);
    const system = await start(t, [{ ...STORE, ...options, shutdownMs: 20 }], { onLoss });
    const peer = system.peer(store);
    peer.tell('run', { does: 'hang' });
    assert.ok((await Promise.all([peer.ask('run', {}), system.restartActor(store)]))[0]);
    for (const stop of [() => system.stopActor(store), system.stop]) {
      await system.startActor(store);
      peer.tell('run', { does: 'hang' });
      await assert.rejects(stop(), { code: 'MESSAGES_ABANDONED', data: { actors: ['store'] } });
    }
    assert.deepEqual(losses, [1, 1, 1]);
  });
}

test('the queue of a dependent waits for the restart of the actor that it needs', async (t) => {
  const peer = (await start(t, [{ ...STORE, dependents: ['front'] }, FRONT])).peer(front);
  const [first, ...others] = await outcomes(
    [{ does: 'crash' } as const, {}, {}, {}].map((job) => peer.ask('run', job)),
  );
  // The second may have begun by the time that its actor learns of the restart.
  assert.deepEqual([first, others.slice(1)], ['ACTOR_RESTARTED true RangeError', [2, 2]]);
});

test('a full queue throws unless the caller allows a drop, and a loop of refused calls lets it drain', async (t) => {
  const peer = (await start(t, [STORE])).peer(store);
  const job = () => ({ bytes: transfer(new Uint8Array(40 << 20)) });
  while (peer.tell('run', job(), { mayDrop: true }));
  const refused = job();
  assert.throws(() => peer.tell('run', refused), { code: 'MAILBOX_FULL' });
  assert.equal(refused.bytes.length, 40 << 20);
  while (!(await peer.ask('run', {}).catch(() => 0)));
});

test('a reply waits for the listeners of earlier events, unless they wait for it', async (t) => {
  let [handled, awaited]: [number, unknown] = [0, undefined];
  const row = async () => {
    await (awaited ?? nextTurn());
    handled++;
  };
  const peer = (await start(t, [STORE], { on: listen(store, { row }) })).peer(store);
  await peer.ask('run', { rows: 100 });
  assert.equal(handled, 100);
  awaited = peer.ask('run', { rows: 2 });
  await awaited;
});

test('under steady traffic, a restart with dependents loses no event, and a crash fails only the calls in progress', async (t) => {
  let [rows, losses] = [0, 0];
  const watcher = protocolOf('watcher');
  const actor = defineActor({
    protocol: watcher,
    listens: [store],
    start: () => ({
      tell: { run: () => undefined },
      ask: { run: () => 0 },
      on: listen(store, { row: () => void rows++ }),
      stop: () => setTimeout(10),
    }),
  });
  const children = [{ ...STORE, dependents: ['front', 'watcher'] }, FRONT, { protocol: watcher, actor, ...PATIENT }];
  const system = await start(t, children, { onLoss: () => losses++ });
  /** Calls the front once in each turn, until the store has this incarnation. */
  const callUntil = async (incarnation: number): Promise<unknown[]> => {
    const calls: Promise<unknown>[] = [];
    for (; system.status().some(({ up, restarts }) => !up || restarts < incarnation - 1); await nextTurn())
      calls.push(
        system
          .peer(front)
          .ask('run', { rows: 1 })
          .catch(() => 'failed'),
      );
    return Promise.all(calls);
  };
  const [replies] = await Promise.all([callUntil(2), system.restartActor(store)]);
  await system.restartActor(watcher);
  assert.deepEqual([rows, losses, replies.includes('failed')], [replies.length, 0, false]);
  await system
    .peer(store)
    .ask('run', { does: 'crash' })
    .catch(() => undefined);
  assert.ok(!(await callUntil(3)).includes('failed'));
});
