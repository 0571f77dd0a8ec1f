import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { ROOT, readPage } from '#test/support/pages.ts';

const ALLOWED = [
  '[2, 1].toSorted().findLast(Boolean);',
  "'text'.isWellFormed();",
  "Buffer.from('00', 'hex').readUInt8(0);",
  'export const resource = { [Symbol.dispose]() {}, async [Symbol.asyncDispose]() {} };',
];
const REFUSED = [
  'new Uint8Array(1).toHex();',
  "Uint8Array.fromBase64('');",
  'new Map().getOrInsert(1, 2);',
  'Map.groupBy([1], String);',
  'Promise.withResolvers();',
  'new Set().union(new Set());',
  '[1].values().map(String);',
  'Array.fromAsync([]);',
  'Error.isError(1);',
  "RegExp.escape('');",
  'Temporal.Now.instant();',
  'new Float16Array(1);',
  'new DisposableStack();',
  'new AsyncDisposableStack();',
  'process.exit();',
  "import { mkdirSync } from 'node:fs'; mkdirSync('');",
];

/** Compiles the lines together with the code for browsers, whose packages could bring in newer types. */
function compile(lines: readonly string[]): string {
  const cwd = temporaryDirectory();
  const base = join(ROOT, 'tsconfig.browser.json');
  const include = JSON.parse(readPage('tsconfig.browser.json')).include.map((path: string) => join(ROOT, path));
  const compilerOptions = { rootDir: '/', tsBuildInfoFile: 'build-info' };
  const project = { extends: base, compilerOptions, include: [...include, 'planted.mts'] };
  writeFileSync(join(cwd, 'tsconfig.json'), JSON.stringify(project));
  writeFileSync(join(cwd, 'planted.mts'), lines.join('\n'));
  return spawnSync(process.execPath, [join(ROOT, 'node_modules/typescript/bin/tsc')], { cwd, encoding: 'utf8' }).stdout;
}

test('code for browsers may use only what the oldest ones have', () => {
  const lines = [...ALLOWED, ...REFUSED];
  const errors = compile(lines).matchAll(/^planted\.mts\((\d+),/gm);
  assert.deepEqual([...new Set(errors.map(([, line]) => lines[Number(line) - 1]))], REFUSED);
});

test('code for browsers may not declare a resource with `using`', () => {
  assert.match(compile(['{ using _resource = { [Symbol.dispose]() {} }; }']), /Cannot find global type 'Disposable'/);
});

test('the manual names the browsers that the bundles are built for', async () => {
  const { OLDEST_BROWSERS } = await import(pathToFileURL(join(ROOT, 'scripts/build/browsers.mjs')).href);
  const named = readPage('docs/hold/wallet.md').match(/(Chrome|Firefox|Safari) [\d.]*\d/g);
  assert.deepEqual(
    named?.map((browser) => browser.toLowerCase().replace(' ', '')),
    OLDEST_BROWSERS,
  );
});
