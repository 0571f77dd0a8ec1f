/** How the built library starts. Each test runs a program beside its own copy, which has no code cache yet. */
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { BUILT } from '../built.ts';
import { ODD_NAME } from '../testing/odd-paths.ts';
import { temporaryDirectory } from '../testing/temporary-directory.ts';

const ACTOR = `import { CodedError, defineActor, defineProtocol, request } from './threads/actors.js';
export const protocol = defineProtocol('echo', { ask: { echo: request(), loaded: request(), warn: request(), fail: request() } });
export default defineActor({ protocol, start: ({ log }) => ({ ask: {
  echo: (body) => body,
  loaded: () => process.moduleLoadList,
  warn: () => log.warn('from the actor'),
  fail() { throw new CodedError('BAD', 'bad'); },
} }) });`;

const IMPORTS = `import { CodedError, supervise } from './threads/actors.js';
import actor, { protocol } from './actor.js';
const module = new URL('./actor.js', import.meta.url).href;`;

/** A program that prints the value of an expression. */
function programOf(expression: string, { before = '', child = 'module' } = {}): string {
  return `${IMPORTS} ${before}
    const system = await supervise([{ protocol, ${child} }]);
    const peer = system.peer(protocol);
    console.log(JSON.stringify(${expression}));
    await system.stop();`;
}

const ECHO = "await peer.ask('echo', { value: 1 })";

class Installation {
  readonly root = join(temporaryDirectory(), ODD_NAME);
  readonly cache = join(this.root, 'threads', 'compiled');

  constructor(program: string) {
    const filter = (path: string): boolean => /^(threads|main\.js|actors.*)$/.test(basename(path));
    cpSync(fileURLToPath(new URL('threads', BUILT)), join(this.root, 'threads'), { recursive: true, filter });
    writeFileSync(join(this.root, 'package.json'), '{ "type": "module" }');
    writeFileSync(join(this.root, 'actor.js'), ACTOR);
    writeFileSync(join(this.root, 'program.js'), program);
  }

  run(...flags: string[]): { result: unknown; stderr: string } {
    const options = { encoding: 'utf8', env: {}, timeout: 120_000 } as const;
    const { status, stdout, stderr } = spawnSync(process.execPath, [...flags, join(this.root, 'program.js')], options);
    assert.equal(status, 0, stderr);
    return { result: JSON.parse(stdout), stderr };
  }

  /** Each file of the code cache, with the inode that a rewrite would change. */
  readCache(): string[] {
    return readdirSync(this.cache).map((file) => `${file} ${statSync(join(this.cache, file)).ino}`);
  }
}

test('the first start stores the code of both threads, and the second one uses it', () => {
  const installation = new Installation(programOf(ECHO));
  assert.deepEqual(installation.run(), { result: { value: 1 }, stderr: '' });
  const stored = installation.readCache();
  assert.match(stored.join(), /^actors-system-[^,]+,actors-worker-[^,]+$/);
  assert.deepEqual(installation.run(), { result: { value: 1 }, stderr: '' });
  assert.deepEqual(installation.readCache(), stored);
});

test("a corrupt code cache of an actor's thread is not run, and is written again", () => {
  const installation = new Installation(programOf(ECHO));
  installation.run();
  const file = join(installation.cache, readdirSync(installation.cache).find((name) => name.includes('worker'))!);
  const damaged = readFileSync(file).fill(0xff, 1_000, 50_000);
  writeFileSync(file, damaged);
  assert.deepEqual(installation.run(), { result: { value: 1 }, stderr: '' });
  assert.ok(!readFileSync(file).equals(damaged));
});

test('a program that never stops its actors stores the code too', () => {
  const before = `import { readdirSync } from 'node:fs'; import { setTimeout } from 'node:timers/promises';
    const count = () => { try { return readdirSync(new URL('./threads/compiled', import.meta.url)).filter((file) => file.endsWith(process.arch)).length; } catch { return 0; } };
    const stored = async () => { while (count() < 2) await setTimeout(20); return count(); };`;
  assert.equal(new Installation(programOf('await stored()', { before })).run().result, 2);
});

test('the library runs where the code cannot be stored, and with source maps', () => {
  const installation = new Installation(programOf(`[${ECHO}, 'moduleUrl' in globalThis]`));
  writeFileSync(installation.cache, '');
  for (const flags of [[], ['--enable-source-maps']])
    assert.deepEqual(installation.run(...flags), { result: [{ value: 1 }, false], stderr: '' });
});

test("a start and a small call load none of Node's slow modules", () => {
  const expression = `(${ECHO}, [await peer.ask('loaded', {}), process.moduleLoadList])`;
  const installation = new Installation(programOf(expression));
  installation.run();
  const [thread, main] = installation.run().result as [string[], string[]];
  assert.ok(thread.includes('NativeModule vm'));
  // pino would load `assert`. The main thread's `net` and `tty` depend on where its output goes.
  const slow = ['assert', 'child_process', 'crypto', 'http', 'inspector'];
  assert.deepEqual(
    slow.filter((name) => main.includes(`NativeModule ${name}`)),
    [],
  );
  assert.deepEqual(
    [...slow, 'net', 'tty', 'zlib'].filter((name) => thread.includes(`NativeModule ${name}`)),
    [],
  );
});

test('both threads can write their first log line after the package was removed', () => {
  const before = "import { rmSync } from 'node:fs';";
  const expression = `(rmSync(new URL('./threads', import.meta.url), { recursive: true }),
    await peer.ask('warn', {}), await system.stopActor(protocol),
    system.startActor(protocol).catch(() => {}), await system.failed.catch(({ code }) => code))`;
  const { result, stderr } = new Installation(programOf(expression, { before })).run();
  assert.equal(result, 'INSTALLATION_CHANGED');
  assert.match(stderr, /"actor":"echo","msg":"from the actor".*"actor":"main".*INSTALLATION_CHANGED/s);
});

test('the supervisor has the timers and the class of errors that the program imported', () => {
  const before =
    "for (const name of ['setTimeout', 'setImmediate']) globalThis[name] = () => { throw new Error('fake'); };";
  const expression = "await peer.ask('fail', {}).catch((error) => [error.code, error.constructor === CodedError])";
  assert.deepEqual(new Installation(programOf(expression, { before })).run().result, ['BAD', true]);
});

function bundled(program: string, format = 'esm'): Installation {
  const installation = new Installation(program);
  const esbuild = fileURLToPath(new URL('../node_modules/.bin/esbuild', BUILT));
  const options = ['--bundle', `--format=${format}`, '--platform=node', '--outfile=program.js', '--allow-overwrite'];
  execFileSync(esbuild, ['program.js', '--log-level=error', ...options], { cwd: installation.root });
  rmSync(join(installation.root, 'threads'), { recursive: true });
  if (format === 'cjs') writeFileSync(join(installation.root, 'package.json'), '{}');
  return installation;
}

test('a program that has bundled the library can run its actors on one thread', () => {
  assert.deepEqual(bundled(programOf(ECHO, { child: 'actor' })).run(), { result: { value: 1 }, stderr: '' });
});

test('a program that has bundled the library is told how its actors can have threads', () => {
  const program = `import { supervise } from './threads/actors.js'; import { protocol } from './actor.js';
    supervise([{ protocol, module: '/actor.js' }]).catch(({ code, message }) => console.log(JSON.stringify(code + message)));`;
  for (const format of ['esm', 'cjs'])
    assert.match(
      bundled(program, format).run().result as string,
      /^ACTOR_SPEC_INVALID.*Keep its package out of your bundle/,
    );
});

for (const flag of ['--jitless', '--frozen-intrinsics']) {
  test(`an actor answers, fails, logs and restarts under ${flag}`, () => {
    const expression = `[await peer.ask('fail', {}).catch(({ name, code, message }) => [name, code, message]),
      (await peer.ask('warn', {}), await system.restartActor(protocol), ${ECHO})]`;
    const { result, stderr } = new Installation(programOf(expression)).run(flag);
    assert.deepEqual(result, [['CodedError', 'BAD', 'bad'], { value: 1 }]);
    assert.match(stderr, /from the actor/);
  });
}
