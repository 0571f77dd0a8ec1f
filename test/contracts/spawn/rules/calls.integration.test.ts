/** The rules of calls in docs/reference/spawn.md. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { test } from 'node:test';
import {
  control,
  errorOf,
  inline,
  LIBRARY,
  newFile,
  PATIENT,
  spawn,
  spawnAccounts,
  spawnCounter,
  spawnJobs,
  supervise,
  times,
  transfer,
  urlOf,
} from './library.ts';
import type Counter from './modules/counter.ts';
import { block, newFlag, raise, raised, read } from './modules/flags.ts';

test("a handle has the methods of a class or a module's functions, and values arrive unchanged", async () => {
  await using counter = await spawnCounter({ args: [10] });
  await using jobs = await spawnJobs();
  assert.deepEqual([await counter.add(2), await counter.arrow(), await counter.inherited()], [12, 12, 'base']);
  assert.deepEqual(
    ['count', 'field', 'constructor', 'then'].filter((name) => Object.hasOwn(counter, name)),
    [],
  );
  const values = [
    undefined,
    null,
    0,
    -0,
    '',
    '\uFEFFa',
    5n,
    [],
    {},
    [1, [2]],
    new Map([[1, new Date(2)]]),
    { signal: 1 },
  ];
  for (const value of values) {
    assert.deepEqual(await jobs.echo(value), value);
    assert.deepEqual(await jobs.list(value), [value]);
  }
  assert.deepEqual([await jobs.list(), await jobs.list(...values)], [[], values]);
  const refused = [jobs.echo(() => 1), jobs.echo({ counter }), jobs.returnGenerator() as unknown as Promise<never>];
  for (const { code } of await Promise.all(refused.map(errorOf))) assert.equal(code, 'VALUE_UNSUPPORTED');
  await assert.rejects(jobs.echo([counter]), { message: /handle must be a whole argument/ });
});

test('CommonJS modules and default objects are found, and what cannot be served is refused', async (t) => {
  const sources = {
    'class.cjs': 'module.exports = class { one() { return 1; } };',
    'functions.cjs': 'exports.one = () => 1;',
    'compiled.cjs': 'exports.__esModule = true; exports.default = class { one() { return 1; } };',
    'getters.cjs':
      "exports.__esModule = true; Object.defineProperty(exports, 'one', { enumerable: true, get: () => () => 1 });",
    'object.mjs': 'export default { n: 1, one() { return this.n; }, 404() {} };',
  };
  for (const [name, source] of Object.entries(sources)) {
    const path = newFile(t, name);
    writeFileSync(path, source);
    await using handle = await spawn(path, PATIENT);
    assert.equal(await handle.one!(), 1, name);
  }
  const invalid = (message: RegExp) => ({ code: 'ACTOR_SPEC_INVALID', message });
  await assert.rejects(spawn(inline('export default class { then() {} }'), PATIENT), invalid(/named `then`/));
  await assert.rejects(spawn(inline('export class Named { one() {} }'), PATIENT), invalid(/has no methods/));
  await assert.rejects(spawn('./counter.ts'), invalid(/import\.meta\.resolve/));
  await assert.rejects(spawnCounter({ file: 'a.db' } as never), invalid(/unknown key "file"/));
  await assert.rejects(spawnCounter({ args: [-1] }), (error) => error instanceof RangeError);
});

test("an error keeps its class, and its stack has the method's lines and the caller's", async () => {
  await using jobs = await spawnJobs();
  async function awaitingCaller(text: unknown) {
    await jobs.parse(text as string);
  }
  const [thrown, refused] = [await errorOf(awaitingCaller('{')), await errorOf(awaitingCaller(Symbol()))];
  assert.ok(thrown instanceof SyntaxError);
  assert.match(
    thrown.stack!,
    /^SyntaxError.*\n.*JSON\.parse.*\n.*jobs\.ts:\d+.*\n.*awaitingCaller .*calls\.integration/,
  );
  assert.match(refused.stack!, /^.*\n.*awaitingCaller /);
  for (const { stack } of [thrown, refused]) assert.doesNotMatch(stack!, /\/dist\//);
});

test('a thread runs `concurrency` calls at once, and begins while its caller computes', async () => {
  await using counter = await spawnCounter({ concurrency: 2 });
  const [begun, release] = [newFlag(), newFlag()];
  const calls = times(3, () => counter.addAfter(1, begun, release));
  block(begun, 2);
  assert.equal(control(counter).status().pool.pending, 3);
  await new Promise((resolve) => setTimeout(resolve, 50));
  assert.equal(read(begun), 2);
  raise(release);
  assert.deepEqual((await calls).sort(), [1, 2, 3]);
});

test('a crash rejects only the call that had begun, keeps the order, and makes no dead letter without arguments', async () => {
  await using counter = await spawnCounter({ args: [10] });
  const release = newFlag();
  const [crash, later] = [errorOf(counter.exitAfter(release)), times(100, () => counter.add(1))];
  raise(release);
  const { code, data, cause } = await crash;
  assert.deepEqual([code, data.has_begun, cause.code], ['ACTOR_RESTARTED', true, 'ACTOR_EXITED']);
  assert.deepEqual(
    await later,
    Array.from({ length: 100 }, (_, at) => 11 + at),
  );
  for (const [args, last] of [
    [[], 'ACTOR_RESTARTED'],
    [['poison'], 'DEAD_LETTER'],
  ] as const) {
    await using own = await spawnCounter();
    for (const code of ['ACTOR_RESTARTED', 'ACTOR_RESTARTED', last]) await assert.rejects(own.exit(...args), { code });
  }
});

test('a method that outlasts timeoutMs restarts its thread, and the wait for a turn does not count', async () => {
  await using jobs = await spawnJobs({ timeoutMs: 1_000 });
  const [hung, looped, waited] = [errorOf(jobs.hang()), errorOf(Promise.resolve(jobs.loop())), jobs.echo(1)];
  assert.match((await hung).cause.message, /the handler hang of jobs#1 had not finished 1000 ms after it began/);
  assert.equal((await looped).cause.code, 'ACTOR_STALLED');
  assert.equal(await waited, 1);
});

test('a signal cancels a loop that never awaits, also through a handle, and skips a call that waits', async () => {
  await using jobs = await spawnJobs();
  await using other = await spawnJobs();
  const calls = [
    (begun: number, signal: AbortSignal) => jobs.spin(begun, signal),
    (begun: number, signal: AbortSignal) => jobs.spin(begun, { signal }),
    (begun: number, signal: AbortSignal) => other.spinThrough(jobs, begun, signal),
  ];
  for (const call of calls) {
    const [begun, skipped, controller, later] = [newFlag(), newFlag(), new AbortController(), new AbortController()];
    const running = errorOf(call(begun, controller.signal));
    await raised(begun);
    const waiting = errorOf(jobs.spin(skipped, later.signal));
    later.abort();
    controller.abort('enough');
    assert.deepEqual(
      [(await running).code, (await running).cause, (await waiting).name],
      ['ABORT_ERR', 'enough', 'AbortError'],
    );
    await jobs.echo();
    assert.deepEqual(
      [read(skipped), (await waiting).data.has_begun, (await running).data.has_begun],
      [0, false, undefined],
    );
  }
});

test('transfer empties a whole array at once, copies a part, and leaves that of a refused call', async () => {
  const jobs = await spawnJobs();
  const [whole, part, kept] = [new Uint8Array(1e6), new Uint8Array(10).subarray(4), new Uint8Array(1e6)];
  const replies = [jobs.length(transfer(whole)), jobs.length(transfer(part))];
  assert.deepEqual([whole.length, part.length, ...(await Promise.all(replies))], [0, 6, 1e6, 6]);
  await assert.rejects(jobs.list(transfer(kept), Symbol()), { code: 'VALUE_UNSUPPORTED' });
  await assert.rejects(jobs.list(kept, AbortSignal.abort()), { code: 'ABORT_ERR' });
  await control(jobs).stop();
  await assert.rejects(jobs.length(kept), { code: 'ACTOR_DOWN' });
  assert.equal(kept.length, 1e6);
});

test('a handle is an argument of a method or a constructor, until it is disposed of', async () => {
  await using jobs = await spawnJobs();
  await using accounts = await spawnAccounts();
  const counter = await spawnCounter();
  const source = 'export default class { constructor(c) { this.first = c.add(1); } read() { return this.first; } }';
  await using user = await spawn(inline(source), { ...PATIENT, args: [counter] });
  assert.deepEqual(
    [await user.read!(), await jobs.addTo(counter, 5), await jobs.depositTo(accounts, 'ada')],
    [1, 6, 1],
  );
  const error = await errorOf(jobs.withdrawFrom(accounts.for('ada')));
  assert.ok(error instanceof RangeError);
  assert.match(error.stack!, /account\.ts.*calls\.integration/s);
  await control(counter).stop();
  await assert.rejects(jobs.addTo(counter, 5), { code: 'ACTOR_DOWN' });
  assert.throws(() => control(accounts.for('ada') as never), { code: 'ACTOR_UNKNOWN' });
});

test('a call that its own caller blocks is refused, and runs once there is a thread for it', async () => {
  await using jobs = await spawnJobs();
  await assert.rejects(jobs.callThread(jobs), { code: 'CALL_CYCLE' });
  await control(jobs).resize(2);
  assert.equal(typeof (await jobs.callThread(jobs)), 'number');
});

test('disposal finishes the accepted calls, and then disposes of the object', async () => {
  const [disposed, begun, release] = [newFlag(), newFlag(), newFlag()];
  const counter = await spawnCounter({ args: [0, disposed] });
  const calls = times(100, () => counter.addAfter(1, begun, release));
  const disposal = counter[Symbol.asyncDispose]();
  await assert.rejects(counter.add(1), { code: 'ACTOR_DOWN' });
  assert.equal(read(disposed), 0);
  raise(release);
  await disposal;
  assert.deepEqual([(await calls).at(-1), read(disposed), control(counter).status().up], [100, 1, false]);
  await assert.rejects(control(counter).resize(2), { code: 'ACTOR_DOWN' });
});

test('an idle handle does not keep the process alive, and a call that nobody awaits does', (t) => {
  const module = inline(
    "export default class { async later() { await new Promise((r) => setTimeout(r, 100)); return 'done'; } }",
  );
  const program = `import { spawn, spawnKeyed } from '${LIBRARY}';
    (await spawn(${JSON.stringify(module)}, { pool: 2 })).later().then(console.log);
    (await spawnKeyed(${JSON.stringify(module)}, { file: ${JSON.stringify(newFile(t))} })).for(1).later().then(console.log);`;
  const options = { encoding: 'utf8', timeout: PATIENT.timeoutMs } as const;
  assert.equal(execFileSync(process.execPath, ['--input-type=module', '-e', program], options), 'done\ndone\n');
});

test('under one supervisor, too many crashes fail only that handle, and a stop finishes the others', async () => {
  const system = await supervise([], { logLevel: 'silent', maxRestarts: 1 });
  const [failing, sound] = [
    await system.spawn<Counter>(urlOf('counter')),
    await system.spawn<Counter>(urlOf('counter')),
  ];
  assert.deepEqual(
    system.status().map(({ name }) => name),
    ['counter', 'counter-2'],
  );
  const errors = await times(3, () => errorOf(failing.exit()));
  assert.deepEqual(
    errors.map(({ data }) => data.has_begun),
    [true, true, false],
  );
  for (const { code, cause } of [errors[2]!, await errorOf(failing.add(1))])
    assert.deepEqual([code, cause.code], ['ACTOR_DOWN', 'INTENSITY_EXCEEDED']);
  await assert.rejects(system.resize('counter-2', 2), { message: /control\(handle\)/ });
  const calls = times(500, () => sound.add(1));
  await system.stop();
  assert.equal((await calls).at(-1), 500);
  await assert.rejects(sound.add(1), { code: 'ACTOR_DOWN' });
});
