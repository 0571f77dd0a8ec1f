// @built: it reads the bundles
/** Every thread of a program reads these files when it starts. So they hold only what the library uses. */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import { BUILT } from '../built.ts';

const THREADS = new URL('threads/', BUILT);

const PINO = [
  '@pinojs/redact',
  'atomic-sleep',
  'on-exit-leak-free',
  'pino',
  'pino-std-serializers',
  'quick-format-unescaped',
  'safe-stable-stringify',
  'sonic-boom',
  'thread-stream',
];
const PACKAGES = ['comlink', 'msgpackr', ...PINO].sort();

/** The packages in a bundle, and its own source files, as its source map lists them. */
function readContents(name: RegExp): { packages: string[]; files: string[] } {
  const bundle = readdirSync(THREADS).find((file) => name.test(file));
  const { sources }: { sources: string[] } = JSON.parse(readFileSync(new URL(`${bundle}.map`, THREADS), 'utf8'));
  const packageOf = (path: string): string | undefined => /.*node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(path)?.[1];
  return {
    packages: [...new Set(sources.flatMap((path) => packageOf(path) ?? []))].sort(),
    files: sources.filter((path) => path.startsWith('../../') && !packageOf(path)).map((path) => path.slice(6)),
  };
}

test('the modules of the library have no package, no supervisor and no host', () => {
  for (const name of [/^actors\.js$/, /^actors-worker\.js$/]) {
    const { packages, files } = readContents(name);
    assert.deepEqual(packages, []);
    assert.ok(files.includes('runtime/actor/compiled-code.ts'));
    assert.deepEqual(
      files.filter((file) => /supervision\/|logging\/|\/host\.ts$/.test(file)),
      [],
    );
  }
});

test("the scripts of the library have only the listed packages, and nothing of a node's", () => {
  for (const name of [/^actors-system-\w+\.cjs$/, /^actors-worker-\w+\.cjs$/]) {
    const { packages, files } = readContents(name);
    assert.deepEqual(packages, PACKAGES);
    assert.deepEqual(
      files.filter((file) => !/^runtime\/(?!io\/|formats\/|metrics\/)/.test(file)),
      [],
    );
  }
});

test("the script of an actor's thread has no supervisor", () => {
  const { files } = readContents(/^actors-worker-\w+\.cjs$/);
  assert.ok(files.includes('runtime/actor/host.ts'));
  assert.deepEqual(
    files.filter((file) => file.includes('/supervision/')),
    [],
  );
});
