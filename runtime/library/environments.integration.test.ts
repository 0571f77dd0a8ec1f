/** The built library in CommonJS, under fake timers, and beside a program's own output. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { BUILT } from '../built.ts';
import { ODD_NAME } from '../testing/odd-paths.ts';
import { temporaryDirectory } from '../testing/temporary-directory.ts';

const LIBRARY = JSON.stringify(fileURLToPath(new URL('threads/actors.js', BUILT)));

/** Runs one file as a CommonJS program and as the module of its actor, and returns the lines that it prints. */
function run(main: string, { before = '', exported = 'module.exports = actor;' } = {}): string[] {
  const file = join(temporaryDirectory(), `${ODD_NAME}.cjs`);
  const program = `const { isMainThread } = require('node:worker_threads');
    ${before}
    const { defineActor, defineProtocol, request, supervise } = require(${LIBRARY});
    const protocol = defineProtocol('echo', { ask: { echo: request(), print: request(), hang: request() } });
    const actor = defineActor({ protocol, start: () => ({ parallel: { normal: 2 }, ask: {
      echo: (body) => body,
      print: ({ line }) => console.log(line),
      hang: () => new Promise(() => {}),
    } }) });
    ${exported}
    const child = { protocol, module: __filename, shutdownMs: 50 };
    if (isMainThread) (async () => { ${main} })();`;
  writeFileSync(file, program);
  return execFileSync(process.execPath, [file], { encoding: 'utf8', timeout: 60_000 }).trim().split('\n');
}

const COMPILED = "Object.defineProperty(exports, '__esModule', { value: true }); exports.protocol = protocol;";
const ECHO = `await using system = await supervise([child]);
  console.log((await system.peer(protocol).ask('echo', { value: 1 })).value);`;

for (const exported of [
  'module.exports = actor;',
  'exports.default = actor;',
  `${COMPILED} exports.default = actor;`,
]) {
  test(`an actor starts from the path of a CommonJS module with ${exported}`, () => {
    assert.deepEqual(run(ECHO, { exported }), ['1']);
  });
}

test('a compiled module without a default export is refused for that reason', () => {
  const main = 'await supervise([child]).catch(({ message }) => console.log(message));';
  assert.match(run(main, { exported: COMPILED }).join(), /has no default export/);
});

const FAKES = {
  'the mock timers of node:test': "require('node:test').mock.timers.enable();",
  // Sinon's clock replaces these, and so do those of Jest and Vitest.
  'fakes of every timer and clock': `
    for (const name of ['setTimeout', 'setInterval', 'setImmediate', 'queueMicrotask'])
      globalThis[name] = require('node:timers')[name] = () => ({ unref() {} });
    process.nextTick = Object.assign(() => {}, { clock: {} });
    process.hrtime = Object.assign(() => [0, 0], { bigint: () => 0n });`,
};

/** It prints with `writeSync`, because a stream needs `nextTick`. */
const LIFE = `for (const own of [{}, { pool: { size: 1 } }, { module: undefined, actor }]) {
    const system = await supervise([{ ...child, ...own }], { logLevel: 'silent' });
    const peer = system.peer(protocol);
    await system.restartActor(protocol);
    const replies = await Promise.all([1, 2].map((value) => peer.ask('echo', { value })));
    const code = await peer.ask('hang', {}, { timeoutMs: 20 }).catch(({ code }) => code);
    require('node:fs').writeSync(1, [...replies.map(({ value }) => value), code] + '\\n');
    await system.stop().catch(() => {});
  }`;

for (const [name, fake] of Object.entries(FAKES)) {
  const expected = Array(3).fill('1,2,DEADLINE_EXCEEDED');
  test(`actors start, restart, answer and stop under ${name}`, () => {
    assert.deepEqual(run(`${fake} ${LIFE}`), expected);
  });
  test(`they also do if ${name} are older than the library`, () => {
    assert.deepEqual(run(LIFE, { before: `if (isMainThread) { ${fake} }` }), expected);
  });
}

test("an actor's output appears before what its reply causes", () => {
  const main = `await using system = await supervise([child]);
    for (let line = 0; line < 4_000; line += 2) {
      await system.peer(protocol).ask('print', { line: String(line) });
      console.log(String(line + 1));
    }`;
  assert.deepEqual(
    run(main),
    Array.from({ length: 4_000 }, (_, line) => String(line)),
  );
});
