/** The rules of keyed objects in docs/reference/spawn.md. The model in ../keyed/ combines them with faults. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { statSync, symlinkSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { control, errorOf, inline, LIBRARY, newFile, PATIENT, spawnAccounts, spawnKeyed, times } from './library.ts';
import { newFlag, raise, raised, read } from './modules/flags.ts';

const upTo = (count: number) => Array.from({ length: count }, (_, at) => at + 1);

test('the calls of a key run in turn across `await`, and slow keys delay no other', async (t) => {
  await using accounts = await spawnAccounts({ file: newFile(t) });
  const [begun, release] = [newFlag(), newFlag()];
  // These are more calls than a pool has tickets.
  const slow = times(150, (key) => times(70, () => accounts.for(key).depositAfter(begun, release)));
  await raised(begun, 150);
  assert.deepEqual([await accounts.for('quick').deposit(1), read(begun)], [1, 150]);
  raise(release);
  assert.deepEqual(await slow, Array(150).fill(upTo(70)));
});

test("the wait for a key's turn does not count against timeoutMs", async () => {
  await using accounts = await spawnAccounts({ timeoutMs: 2_000 });
  await times(30, () => accounts.for('ada').sleep(100));
  assert.equal(control(accounts).status().restarts, 0);
});

test('different keys have different objects, and a key that text cannot hold is refused', async (t) => {
  await using accounts = await spawnAccounts({ file: newFile(t), idleMs: 1 });
  const keys = ['', 'a', 'A', 'a\0b', 'a\0c', '\uFEFFa', '__proto__', '1', '1.0', 'é'.repeat(4_096), "'; --"];
  for (const [at, key] of keys.entries()) assert.equal(await accounts.for(key).deposit(at), at);
  await control(accounts).resize(2);
  for (const [at, key] of keys.entries())
    assert.partialDeepStrictEqual(await accounts.for(key).read(), { key, balance: at });
  assert.deepEqual([await accounts.for(1).deposit(0), await accounts.for(1n).deposit(0)], [7, 7]);
  for (const key of [undefined, null, {}, Number.NaN, '\uD800', 'a'.repeat(4_097)])
    assert.throws(() => accounts.for(key as string), { code: 'VALUE_UNSUPPORTED' });
});

test('no reply leaves before the state that its call saw is committed', async (t) => {
  await using accounts = await spawnAccounts({ file: newFile(t) });
  const [account, begun, release] = [accounts.for('ada'), newFlag(), newFlag()];
  const calls = Promise.any([
    account.depositWithSlowCommit(begun, release),
    account.read(),
    errorOf(account.withdraw(2)),
  ]);
  await raised(begun);
  assert.equal(await Promise.race([calls, new Promise((resolve) => setTimeout(resolve, 50, 'held'))]), 'held');
  raise(release);
  assert.equal(await calls, 1);
});

test('an interrupted call resolves if it was saved, and otherwise rejects and is not repeated', async (t) => {
  await using accounts = await spawnAccounts({ file: newFile(t) });
  const account = accounts.for('ada');
  assert.equal(await account.depositAndExit('after the commit'), 1);
  for (const when of ['at once', 'before the commit'] as const) {
    const { code, data, cause } = await errorOf(account.depositAndExit(when));
    assert.deepEqual([code, data.saved, data.has_begun, cause.code], ['ACTOR_RESTARTED', false, true, 'ACTOR_EXITED']);
  }
  assert.deepEqual([await account.deposit(1), control(accounts).status().restarts], [2, 3]);
});

test('a signal skips a keyed call that has not begun, and does not reject one that has', async (t) => {
  await using accounts = await spawnAccounts({ file: newFile(t) });
  const [begun, release, controller] = [newFlag(), newFlag(), new AbortController()];
  const [first, ...rest] = upTo(100).map(() => accounts.for('ada').depositAfter(begun, release, controller.signal));
  await raised(begun);
  controller.abort();
  for (const { code, data } of await Promise.all(rest.map(errorOf)))
    assert.deepEqual([code, data.saved], ['ABORT_ERR', false]);
  raise(release);
  assert.deepEqual([await first, await accounts.for('ada').deposit(0)], [1, 1]);
});

test('a call that throws, or whose state or reply is no data, changes no saved field', async (t) => {
  await using accounts = await spawnAccounts({ file: newFile(t) });
  const account = accounts.for('ada');
  const outcomes = await Promise.all([
    account.deposit(5),
    errorOf(account.withdraw(9)).then(({ name }) => name),
    ...(['function', 'instance'] as const).map((kind) =>
      errorOf(account.keepUnsupported(kind)).then(({ message }) => message),
    ),
    errorOf(account.depositAndReturnFunction()).then(({ code }) => code),
    account.read(),
  ]);
  assert.match(String(outcomes.splice(2, 2)), /extra of Account holds a function.*holds an instance of Money/);
  assert.partialDeepStrictEqual(outcomes, [5, 'RangeError', 'VALUE_UNSUPPORTED', { balance: 5, extra: null }]);
});

test('a private field is refused unless it is transient, also without the inspector', (t) => {
  const classes = [
    'class Base { #hidden = 0; } export default class extends Base { run() {} }',
    "export default class { static transient = ['#a']; #a; static #b = 1; #c() {} run() { this.#a = '#fff'; } }",
  ];
  const program = newFile(t, 'main.mjs');
  writeFileSync(
    program,
    `import { spawnKeyed } from '${LIBRARY}';
    for (const [at, module] of ${JSON.stringify(classes.map(inline))}.entries()) {
      await using objects = await spawnKeyed(module, { file: import.meta.filename + process.pid + at });
      console.log(await objects.for(1).run().catch(({ code, data }) => code + ' ' + data.field));
    }`,
  );
  const restricted = ['--permission', '--allow-worker', '--allow-fs-read=*', '--allow-fs-write=*', '--no-warnings'];
  for (const flags of [[], restricted])
    assert.equal(
      execFileSync(process.execPath, [...flags, program], { encoding: 'utf8' }),
      'STATE_UNSUPPORTED #hidden\nundefined\n',
    );
});

test('a new field gets its initial value, a new version migrates, and an old one refuses', async (t) => {
  const file = newFile(t);
  const run = async (members: string) => {
    await using objects = await spawnKeyed(
      inline(`export default class { ${members} read() { return { ...this }; } }`),
      { ...PATIENT, file },
    );
    return await objects.for('ada').read!().catch(({ code }) => code);
  };
  assert.deepEqual(await run('dollars = 5;'), { dollars: 5 });
  assert.deepEqual(await run("dollars = 0; currency = 'AUD';"), { dollars: 5, currency: 'AUD' });
  assert.equal(await run('static version = 2; static migrate() {}'), 'STATE_UNSUPPORTED');
  const second =
    'static version = 2; static migrate({ dollars }, from) { return { cents: 100 * dollars, from }; } cents = 0;';
  for (let round = 0; round < 2; round++) assert.deepEqual(await run(second), { cents: 500, from: 1 });
  assert.equal(await run('dollars = 0;'), 'STATE_TOO_NEW');
});

test('an idle object is disposed of, and returns equal', async (t) => {
  const disposed = newFlag();
  await using accounts = await spawnAccounts({ file: newFile(t), idleMs: 20, args: [disposed] });
  const extra = new Map([[1n, { at: new Date(5), bytes: new Uint8Array([1]), none: undefined }]]);
  await accounts.for('ada').keep(extra);
  const { instance, ...before } = await accounts.for('ada').read();
  await raised(disposed, Number(instance.split(' ')[1]));
  const { instance: next, ...after } = await accounts.for('ada').read();
  assert.deepEqual([after, after.extra], [before, extra]);
  assert.notEqual(next, instance);
});

test('a resize waits for running calls and for those that they make, evicts all objects, and loses no call', async (t) => {
  const [file, disposed, begun, release] = [newFile(t), newFlag(), newFlag(), newFlag()];
  {
    await using accounts = await spawnAccounts({ file, args: [disposed] });
    await times(20, (key) => accounts.for(key).deposit(1));
    const paying = accounts.for(0).pay(accounts, '1', begun, release);
    await raised(begun);
    const resizing = control(accounts).resize(3);
    await new Promise(setImmediate);
    const later = times(20, (key) => accounts.for(key).deposit(1));
    raise(release);
    await resizing;
    assert.deepEqual([await paying, read(disposed), await later], [2, 20, [1, 3, ...Array(18).fill(2)]]);
    assert.equal(control(accounts).status().pool.instances.length, 3);
  }
  await using accounts = await spawnAccounts({ file, pool: 2 });
  assert.deepEqual(await times(3, (key) => accounts.for(key).deposit(0)), [1, 3, 2]);
});

test('two objects that wait for each other do not hang, and the refused one is rolled back', async (t) => {
  await using accounts = await spawnAccounts({ file: newFile(t), pool: 2 });
  const [begun, release] = [newFlag(), newFlag()];
  await assert.rejects(accounts.for('a').pay(accounts, 'a'), { code: 'CALL_CYCLE' });
  const payments = Promise.allSettled([
    accounts.for('a').pay(accounts, 'b', begun, release),
    accounts.for('b').pay(accounts, 'a', begun, release),
  ]);
  await raised(begun, 2);
  raise(release);
  assert.deepEqual((await payments).map((one) => (one.status === 'rejected' ? one.reason.code : one.value)).sort(), [
    1,
    'CALL_CYCLE',
  ]);
  assert.deepEqual([await accounts.for('a').deposit(0), await accounts.for('b').deposit(0)].sort(), [-1, 1]);
});

test('each keyed object gets its own copy of `args`, and the handles among them', async (t) => {
  await using accounts = await spawnAccounts();
  const source = `export default class {
    static transient = ['accounts'];
    constructor(key, accounts, list) { Object.assign(this, { accounts, list }); }
    async run() { return [this.list.push(1), await this.accounts.for('ada').deposit(1)]; }
  }`;
  await using objects = await spawnKeyed(inline(source), { ...PATIENT, file: newFile(t), args: [accounts, []] });
  assert.deepEqual(await objects.for('a').run!(), [1, 1]);
  assert.deepEqual(await objects.for('b').run!(), [1, 2]);
});

test('a file is private, and has one owner under any of its names', async (t) => {
  const file = newFile(t);
  const first = await spawnAccounts({ file });
  symlinkSync(file, `${file}.link`);
  for (const name of [file, `${file}.link`])
    await assert.rejects(spawnAccounts({ file: name }), { code: 'STORE_IN_USE' });
  await first.for('ada').deposit(5);
  for (const suffix of ['', '-wal', '-shm', '-lock']) assert.equal(statSync(file + suffix).mode & 0o077, 0);
  await assert.rejects(spawnAccounts({ file: ':memory:' }), { code: 'ACTOR_SPEC_INVALID' });
  await control(first).stop();
  await using second = await spawnAccounts({ file: new URL(`file://${file}.link`) });
  assert.equal(await second.for('ada').deposit(0), 5);
});

test('without a file nothing is rolled back, and a crash, a resize or idleMs loses the objects', async () => {
  const disposed = newFlag();
  await using accounts = await spawnAccounts();
  await using expiring = await spawnAccounts({ idleMs: 1, args: [disposed] });
  const account = accounts.for('ada');
  await errorOf(account.withdraw(3));
  await account.keepUnsupported('function');
  assert.equal(await account.deposit(0), -2);
  assert.equal((await errorOf(account.depositAndExit('at once'))).data.saved, undefined);
  assert.equal(await account.deposit(1), 1);
  await control(accounts).resize(2);
  await expiring.for('ada').deposit(1);
  await raised(disposed);
  assert.deepEqual([await account.deposit(0), await expiring.for('ada').deposit(0)], [0, 0]);
  await assert.rejects(spawnKeyed(inline('export default class { *items() {} }'), PATIENT), {
    message: /cannot stream/,
  });
});
