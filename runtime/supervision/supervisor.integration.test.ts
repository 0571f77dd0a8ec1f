import assert from 'node:assert/strict';
import { readdirSync, readFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { MessageChannel, type MessagePort } from 'node:worker_threads';
import { unpack } from 'msgpackr/pack';
import type { Context, Peer } from '../actor/actor.ts';
import type { PortBinding } from '../actor/control.ts';
import { systemClock } from '../clock.ts';
import { CodedError } from '../errors.ts';
import { LogForwarder } from '../logging/log-forwarder.ts';
import { systemRandom } from '../random.ts';
import { callerProtocol } from '../testing/actors/protocols.ts';
import { temporaryDirectory } from '../testing/temporary-directory.ts';
import { QUIET, virtualChild } from '../testing/virtual-node.ts';
import { type ChildSpec, FAULTS } from './child-spec.ts';
import { WATCH_MS } from './limits/own-time.ts';
import type { MainProtocol } from './main-protocol.ts';
import { MAIN_METERS } from './node-meters.ts';
import type { CrashReport } from './records/crash-report.ts';
import type { DeadLetter } from './records/dead-letters.ts';
import { Supervisor } from './supervisor.ts';
import type { SupervisorOptions } from './supervisor-options.ts';
import { type Threads, WorkerThread } from './threads/thread.ts';

function child(name: string, options: Partial<ChildSpec> = {}): ChildSpec {
  const module = new URL(`../testing/actors/${name}.ts`, import.meta.url).href;
  return virtualChild(name, { module, limits: { maxHeapMb: 64, maxExternalMb: 256, stallMs: 60_000 }, ...options });
}

let running: Supervisor | undefined;
afterEach(() => running?.stop());

interface Started {
  supervisor: Supervisor;
  caller: Peer<typeof callerProtocol>;
  context: Context<MainProtocol, unknown>;
}

/** Starts `echo` and `caller` on threads, with the test itself as the main thread's actor. */
async function start(
  children: ChildSpec[] = [child('echo'), child('caller')],
  options: Partial<SupervisorOptions> = {},
): Promise<Started> {
  let context: Context<MainProtocol, unknown> | undefined;
  const supervisor = new Supervisor({
    meters: MAIN_METERS,
    groups: [{ name: 'all', children, intensity: { restarts: 3, periodMs: 10_000 }, exceeded: { action: 'escalate' } }],
    clock: systemClock,
    random: systemRandom,
    ...QUIET,
    main: {
      uses: [callerProtocol],
      observes: true,
      started(given) {
        context = given;
      },
    },
    ...options,
  });
  running = supervisor;
  await supervisor.start();
  return { supervisor, caller: context!.peer(callerProtocol), context: context! };
}

/** Repeats a request until the response is the wanted one. It polls often, because a backoff lasts only a moment. */
async function until<T>(ask: () => Promise<T>, wanted: (answer: T) => boolean): Promise<T> {
  for (const end = performance.now() + 120_000; performance.now() < end; await sleep(20)) {
    // The request fails while the actor restarts.
    const answer = await ask().catch(() => undefined);
    if (answer !== undefined && wanted(answer)) return answer;
  }
  throw new Error('the wanted response did not come');
}

/** Resolves when a thread that was told to block has stopped its heartbeat. */
async function blocked(supervisor: Supervisor, beats = 2): Promise<void> {
  await until(
    async () => supervisor.status()[0]!.silent_ms ?? 0,
    (silentMs) => silentMs > beats * WATCH_MS,
  );
}

const say = (caller: Started['caller']) => () => caller.ask('call', { text: 'hi', amount: 2n ** 100n });
const restarts = (supervisor: Supervisor) => supervisor.status().map((status) => status.restarts);

/** Waits until `echo` responds, and returns its incarnation. */
async function echoIsUp(caller: Started['caller']): Promise<number> {
  return (await until(say(caller), ({ code }) => code === '')).incarnation;
}

test('requests cross two threads and responses keep their types', async () => {
  const { caller } = await start();
  const reply = await say(caller)();
  assert.deepEqual(reply, { text: 'hi', amount: 2n ** 100n, incarnation: 1, code: '' });
});

test('a coded error from a handler survives two hops and crashes no actor', async () => {
  const { caller, supervisor } = await start();
  assert.deepEqual(await caller.ask('provoke', { how: 'throw' }), { code: 'ECHO_REFUSED' });
  assert.deepEqual(restarts(supervisor), [0, 0]);
});

for (const how of ['die', 'exit']) {
  test(`an actor that terminates itself (${how}) is restarted, its caller is notified, and its peer is reconnected`, async () => {
    const { caller, supervisor } = await start();
    assert.deepEqual(await caller.ask('provoke', { how }), { code: 'ACTOR_RESTARTED' });
    assert.equal(await echoIsUp(caller), 2);
    const state = await caller.ask('state', {});
    assert.deepEqual(state.rebound, ['echo']);
    assert.equal(state.incarnation, 1, 'the caller lives on');
    assert.equal(supervisor.status()[0]?.restarts, 1);
  });
}

test('a blocked thread can be killed and is restarted', async () => {
  const { caller, supervisor } = await start();
  const provoked = caller.ask('provoke', { how: 'hang' });
  // Before its caller times out.
  await blocked(supervisor, 1.5);
  await supervisor.kill('echo');
  assert.deepEqual(await provoked, { code: 'ACTOR_RESTARTED' });
  assert.equal(await echoIsUp(caller), 2);
});

test('a thread is never measured and terminated at once', async () => {
  const threads: WorkerThread[] = [];
  const create: Threads['create'] = (begin, options) => {
    threads.push(new WorkerThread(begin, options));
    return threads.at(-1)!;
  };
  await start(undefined, { threads: { create } });
  const echo = threads[0]!;
  const [before, , after] = await Promise.all([echo.measureMemory(), echo.terminate(), echo.measureMemory()]);
  assert.ok(before! > 0);
  assert.equal(after, null);
});

test('a flood is bounded by the window and the queue; the excess is rejected and counted', async () => {
  const { caller, context } = await start();
  const { sent } = await caller.ask('flood', { messages: 5_000, bytes: 1_000 }, { timeoutMs: 20_000 });
  assert.ok(sent >= 1_280 && sent < 5_000, `${sent} accepted of 5000`);
  const { noted } = await until(
    () => caller.ask('state', {}),
    (state) => state.noted.length === sent,
  );
  assert.deepEqual(noted.slice(0, 3), ['n0', 'n1', 'n2'], 'in order');
  const observed = await context.observe(1_000);
  const dropped = observed
    .find(({ actor }) => actor === 'caller')
    ?.metrics.find(({ name }) => name === 'potoroo_actor_messages_dropped_total');
  assert.equal(dropped?.values[0]?.value, 5_000 - sent);
});

test('messages larger than a window go through one by one', async () => {
  const { caller } = await start();
  await caller.ask('flood', { messages: 3, bytes: 17 << 20 }, { timeoutMs: 20_000 });
  const { noted } = await until(
    () => caller.ask('state', {}),
    (state) => state.noted.length === 3,
  );
  assert.equal(noted.length, 3);
});

test('an actor whose module is missing fails the start and leaves no thread behind', async () => {
  await assert.rejects(start([child('echo'), child('caller', { module: 'file:///nowhere.js' })]), {
    code: 'ERR_MODULE_NOT_FOUND',
  });
});

test('an actor that waits in `ready` for a peer that crashes does not delay the restart of that peer', async () => {
  const { caller, supervisor } = await start([
    child('echo'),
    child('caller', { config: { crashesEchoIn: 2, waitsForEcho: true } }),
  ]);
  await supervisor.kill('caller');
  assert.equal(await echoIsUp(caller), 2);
  assert.deepEqual(restarts(supervisor), [1, 1]);
  assert.deepEqual((await caller.ask('state', {})).rebound, ['echo'], 'it is notified once it is ready');
});

test('an actor that crashes while the others started with it are becoming ready is restarted', async () => {
  const { caller, supervisor } = await start([
    child('echo', { dependents: ['caller'] }),
    child('caller', { config: { crashesEchoIn: 2 } }),
  ]);
  await supervisor.kill('echo');
  assert.equal((await until(say(caller), ({ code, incarnation }) => code === '' && incarnation > 2)).incarnation, 3);
});

test('an actor restarted with another one during its backoff is not restarted again', async () => {
  const { caller, supervisor } = await start([child('echo'), child('caller', { dependents: ['echo'] })]);
  for (const _ of [1, 2]) {
    await echoIsUp(caller);
    await caller.ask('provoke', { how: 'die' });
  }
  await until(
    async () => supervisor.status()[0]?.up,
    (up) => up === false,
  );
  await supervisor.kill('caller');
  await echoIsUp(caller);
  const before = restarts(supervisor);
  await sleep(400);
  assert.deepEqual(restarts(supervisor), before);
});

test('a peer that does not answer a new connection is restarted, not the actor that waits for it', async () => {
  const { caller, supervisor } = await start(limited('hang'));
  caller.ask('provoke', { how: 'hang' }).catch(() => undefined);
  await blocked(supervisor);
  await supervisor.kill('caller');
  await until(say(caller), ({ code, incarnation }) => code === '' && incarnation === 2);
  assert.deepEqual(
    supervisor.status().map(({ lastDeath }) => lastDeath?.code),
    ['ACTOR_STALLED', 'ACTOR_KILLED'],
  );
});

test('a stop does not wait for a start that hangs', async () => {
  const starting = start([child('echo'), child('caller', { config: { late: true }, startTimeoutMs: 60_000 })]);
  const failed = assert.rejects(starting, { code: 'SUPERVISOR_STOPPED' });
  await sleep(700);
  const sinceMs = Date.now();
  await running?.stop();
  await failed;
  assert.ok(Date.now() - sinceMs < 30_000);
});

test('a failed start reports a thread that it could not terminate', async () => {
  const create: Threads['create'] = (begin, options) => {
    const thread = new WorkerThread(begin, options);
    const end = thread.terminate.bind(thread);
    thread.terminate = async (verdict) => {
      await end(verdict);
      options.onStuck(new CodedError('THREAD_STUCK', `the thread of ${begin.name} cannot be ended`));
    };
    return thread;
  };
  const late = child('caller', { config: { late: true }, startTimeoutMs: 3_000 });
  await assert.rejects(start([child('echo'), late], { threads: { create } }), {
    code: 'THREAD_STUCK',
    message: /^CONTROL_TIMEOUT: caller did not ready within 3000 ms; and the thread of (echo|caller) cannot be ended$/,
  });
});

test('a thread that cannot be terminated is not replaced: two instances of an actor never run at once', async () => {
  const { caller, supervisor } = await start([child('echo', { shutdownMs: 250 }), child('caller')]);
  caller.ask('provoke', { how: 'syscall' }).catch(() => undefined);
  await blocked(supervisor);
  await supervisor.kill('echo');
  assert.equal((await supervisor.failed).code, 'THREAD_STUCK');
  assert.deepEqual(restarts(supervisor), [0, 0]);
});

test('the last log lines of a crashed thread are in the log', async () => {
  const directory = temporaryDirectory();
  const file = join(directory, 'node.log');
  const { caller, supervisor } = await start(undefined, { logOptions: { level: 'info', file } });
  await caller.ask('provoke', { how: 'die' });
  const lines = readFileSync(file, 'utf8').trim().split('\n');
  const last = lines.map((line) => JSON.parse(line)).find(({ level }) => level === 'fatal');
  assert.equal(last?.actor, 'echo');
  assert.equal(last?.err.code, 'ECHO_DIED');
  assert.match(last?.err.stack, /echo\.[jt]s/);
  // Rename the file as logrotate does, and change the level.
  renameSync(file, `${file}.1`);
  await echoIsUp(caller);
  await supervisor.renewLog('error');
  await caller.ask('provoke', { how: 'die' });
  const later = readFileSync(file, 'utf8').trim().split('\n');
  assert.deepEqual([later.length, JSON.parse(later[0]!).level], [1, 'fatal']);
});

test('with human-readable logs, the last lines of a crashed thread reach the main thread', async () => {
  const lines: { level: string; actor: string; err?: { code: string } }[] = [];
  const forwarder = new LogForwarder((line) => lines.push(JSON.parse(line)));
  const options = {
    logOptions: { level: 'error', forwarder: forwarder.counts },
    onLog: (line: string) => forwarder.take(line),
  } as const;
  const { caller } = await start(undefined, options);
  await caller.ask('provoke', { how: 'die' });
  assert.deepEqual(
    lines.map(({ actor, err }) => [actor, err?.code]),
    [['echo', 'ECHO_DIED']],
  );
});

/** This node's restart counter of `echo`, by reason. */
async function reasons(context: Started['context']): Promise<Record<string, number>> {
  const [main] = await context.observe(1_000);
  const values = main?.metrics.find(({ name }) => name === 'potoroo_actor_restarts_total')?.values ?? [];
  return Object.fromEntries(
    values.filter(({ labels }) => labels.actor === 'echo').map(({ labels, value }) => [labels.reason, value]),
  );
}

/** Limits that a test reaches quickly. Only the stall tests get a short timeout, as the machine may be busy. */
const limited = (how: string): ChildSpec[] => [
  child('echo', {
    limits: { maxHeapMb: 64, maxExternalMb: 128, stallMs: how === 'hang' || how === 'loop' ? 3_000 : 60_000 },
  }),
  child('caller'),
];

const detected: [string, string][] = [
  ['hang', 'ACTOR_STALLED'],
  ['heap', 'ERR_WORKER_OUT_OF_MEMORY'],
  ['map', 'ERR_WORKER_OUT_OF_MEMORY'],
  ['array', 'ERR_WORKER_OUT_OF_MEMORY'],
  ['buffers', 'ACTOR_OUT_OF_MEMORY'],
  ['trap', 'KERNEL_TRAP'],
  ['die', 'ECHO_DIED'],
  ['exit', 'ACTOR_EXITED'],
];
for (const [how, code] of detected) {
  test(`the cause of an actor crash is detected, counted and reported: ${how}`, async () => {
    const crashes = temporaryDirectory();
    const { caller, context, supervisor } = await start(limited(how), { crashes });
    await caller.ask('provoke', { how });
    // Another request would become the last message of the report.
    await until(
      async () => restarts(supervisor)[0],
      (count) => count === 1,
    );
    await until(say(caller), (answer) => answer.code === '' && answer.incarnation === 2);
    assert.deepEqual(await reasons(context), { [code]: 1 });
    const [file, ...others] = readdirSync(crashes);
    assert.deepEqual(others, []);
    const report = JSON.parse(readFileSync(join(crashes, file!), 'utf8')) as CrashReport;
    assert.equal(report.actor, 'echo');
    assert.equal(report.incarnation, 1);
    assert.equal(report.reason.code, code);
    // The handler that allocates buffers had already returned, so its message is not blamed.
    assert.equal(report.blamed, how === 'buffers' ? null : 'ask misbehave from caller');
    assert.equal(report.messages.at(-1)?.message, 'ask misbehave');
    assert.ok(report.memory.heap_bytes > 0);
    assert.equal(supervisor.status()[0]?.lastDeath?.report, file);
  });
}

for (const fault of FAULTS.filter((one) => one !== 'terminate')) {
  test(`an operator can inject a fault into an actor: ${fault}`, async () => {
    const { caller, supervisor } = await start(limited(fault));
    await supervisor.kill('echo', fault);
    const next = fault === 'start' ? 3 : 2;
    assert.equal((await until(say(caller), ({ incarnation }) => incarnation === next)).code, '');
    assert.equal(supervisor.status()[0]?.lastDeath?.selfInflicted, true);
    assert.deepEqual(restarts(supervisor), [next - 1, 0]);
  });
}

test('garbage does not count towards the heap limit', async () => {
  const { caller, supervisor } = await start([
    child('echo', { limits: { maxHeapMb: 64, maxExternalMb: 1_024, stallMs: 60_000 } }),
    child('caller'),
  ]);
  await caller.ask('provoke', { how: 'garbage' });
  const echo = async () => supervisor.status()[0]!;
  const collected = await until(echo, ({ live_heap_bytes }) => live_heap_bytes! > 0);
  await until(echo, ({ uptime_ms }) => uptime_ms! > collected.uptime_ms! + 2 * WATCH_MS);
  assert.deepEqual(restarts(supervisor), [0, 0]);
});

test('a request that crashes its actor twice is saved in full as a dead letter, and rejected from then on', async () => {
  const deadLetters = temporaryDirectory();
  const { caller } = await start(undefined, { deadLetters });
  for (const incarnation of [1, 2]) {
    await until(say(caller), (answer) => answer.incarnation === incarnation);
    assert.equal((await caller.ask('provoke', { how: 'die of this' })).code, 'ACTOR_RESTARTED');
  }
  await until(say(caller), ({ incarnation }) => incarnation === 3);
  assert.deepEqual(await caller.ask('provoke', { how: 'die of this' }), { code: 'DEAD_LETTER' });
  assert.deepEqual(await caller.ask('provoke', { how: 'throw' }), { code: 'ECHO_REFUSED' }, 'others pass');
  const [file] = readdirSync(deadLetters);
  const letter = await until(
    async () => JSON.parse(readFileSync(join(deadLetters, file!), 'utf8')) as DeadLetter,
    ({ text }) => text !== null,
  );
  assert.deepEqual([letter.actor, letter.from, letter.message], ['echo', 'caller', 'ask misbehave']);
  assert.deepEqual(
    letter.deaths.map(({ code }) => code),
    ['ECHO_DIED', 'ECHO_DIED'],
  );
  assert.deepEqual(JSON.parse(letter.text!), { how: 'die of this' });
  assert.deepEqual(unpack(Buffer.from(letter.body!, 'base64')), { how: 'die of this' });
});

test('a broken connection between two live actors is re-established', async () => {
  const forwarders: MessagePort[] = [];
  /** Puts a port of the test between the two ends. */
  class ForwardedThread extends WorkerThread {
    override bind(binding: PortBinding, timeoutMs: number): Promise<void> {
      if (binding.peer === 'main') return super.bind(binding, timeoutMs);
      const { port1, port2 } = new MessageChannel();
      port1.on('message', (frame) => binding.port.postMessage(frame));
      binding.port.on('message', (frame) => port1.postMessage(frame));
      binding.port.on('close', () => port1.close());
      // An open port would keep this process alive.
      port1.on('close', () => binding.port.close());
      forwarders.push(port1);
      return super.bind({ ...binding, port: port2 }, timeoutMs);
    }
  }
  const threads: Threads = { create: (given, options) => new ForwardedThread(given, options) };
  const { caller, supervisor } = await start(undefined, { threads });
  await say(caller)();
  for (const forwarder of forwarders.splice(0)) forwarder.close();
  await echoIsUp(caller);
  assert.deepEqual(restarts(supervisor), [0, 0], 'no actor was restarted');
  assert.deepEqual((await caller.ask('state', {})).rebound, ['echo']);
});

test('the main thread keeps a note for the next instance of an actor, and reports which actors are up', async () => {
  const { caller, supervisor } = await start();
  assert.equal(await caller.ask('remember', { note: 'blue' }).then(({ note }) => note), '');
  await supervisor.kill('caller');
  await echoIsUp(caller);
  assert.deepEqual(await caller.ask('remember', { note: 'red' }), {
    note: 'blue',
    peers: 'echo running, caller running',
  });
});
