// @own-process: it sets a global variable.
import assert from 'node:assert/strict';
import { readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, it } from 'node:test';
import { pathToFileURL } from 'node:url';
import { temporaryDirectory } from '../testing/temporary-directory.ts';
import { runCompiled } from './compiled-code.ts';

const directory = temporaryDirectory();
const compiled = join(directory, 'compiled');
const script = pathToFileURL(join(directory, 'actor.cjs'));
const seen: string[] = [];
(globalThis as { seen?: string[] }).seen = seen;

function bundled(code: string): string {
  return `module.exports = function (require, importModule, moduleUrl, keepCode, shared) { ${code} };\n`;
}

/** Runs the script as another thread would. V8 caches by text within a thread, but files are matched by length. */
function start(use?: string): void {
  writeFileSync(
    script,
    bundled(`const { basename } = require('node:path'); // ${seen.length}
seen.push(basename(moduleUrl));
keepCode();`),
  );
  runCompiled(script, use === undefined ? {} : { use });
}

function kept(): string {
  const [file] = readdirSync(compiled);
  return join(compiled, file!);
}

describe('the script of an actor', () => {
  beforeEach(() => {
    rmSync(compiled, { recursive: true, force: true });
    seen.length = 0;
    process.setSourceMapsEnabled(false);
  });

  it('runs with the code cache of an earlier thread', () => {
    start();
    const { ino } = statSync(kept());
    start();
    assert.equal(statSync(kept()).ino, ino, 'it is not written again');
    assert.deepEqual(seen, ['actor.cjs', 'actor.cjs']);
  });

  it('has one code cache for each use', () => {
    for (const use of ['query', 'status', 'query']) start(use);
    assert.equal(readdirSync(compiled).length, 2);
  });

  it('runs when the code cache is corrupt, and rewrites it', () => {
    start();
    const whole = readFileSync(kept());
    const flipped = Buffer.from(whole);
    flipped[whole.length >> 1]! ^= 1;
    for (const damaged of [Buffer.alloc(whole.length), whole.subarray(0, 2), flipped]) {
      writeFileSync(kept(), damaged);
      start();
      assert.equal(readFileSync(kept()).length, whole.length);
      assert.notDeepEqual(readFileSync(kept()), damaged);
    }
    assert.equal(seen.length, 4);
  });

  it('names source files in stack traces when source maps are enabled', () => {
    const mapped = join(directory, 'mapped.cjs');
    const map = { version: 3, sources: ['original.ts'], names: [], mappings: 'AAAA' };
    writeFileSync(`${mapped}.map`, JSON.stringify(map));
    writeFileSync(
      mapped,
      `${bundled('keepCode(); seen.push(new Error(moduleUrl).stack);')}//# sourceMappingURL=mapped.cjs.map\n`,
    );
    process.setSourceMapsEnabled(true);
    runCompiled(pathToFileURL(mapped));
    assert.match(seen[0]!, /mapped\.cjs\n.*original\.ts:1:1/);
  });

  it('gets the shared values and returns its exports, with and without source maps', () => {
    const file = pathToFileURL(join(directory, 'exporting.cjs'));
    writeFileSync(file, bundled('return shared.answer;'));
    for (const isEnabled of [false, true]) {
      process.setSourceMapsEnabled(isEnabled);
      assert.equal(runCompiled(file, { shared: { answer: 42 } }), 42);
    }
  });

  it('runs when the code cache cannot be written', () => {
    writeFileSync(compiled, '');
    start();
    assert.deepEqual(seen, ['actor.cjs']);
  });
});
