import assert from 'node:assert/strict';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, matchesGlob, posix } from 'node:path';
import { test } from 'node:test';
import { genesisSchema } from '#chain/genesis/genesis-schema.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { isDesktopFile } from '#runtime/util/list-directory.ts';
import { ROOT } from '#test/support/pages.ts';
import { FileSet, findLinks, readProse } from './testing/links.ts';

/** Other directories of a checkout hold builds, homes and local networks. */
const SOURCES =
  'actors api bench bin chain cli config deploy docs examples keys load local-network nodes operator runtime scripts sdk test wasm web .ci'.split(
    ' ',
  );
const INSTALLED = /^(node_modules|dist|build|target)$/;
const SOURCE_PATH = new RegExp(`\`((?:${SOURCES.join('|')})/[\\w./-]*)\``, 'g');
/** A placeholder, a build's output, or a path in a node's home. */
const NOT_IN_REPOSITORY = /NAME|\/build\b|^keys\/(?!.*\.(ts|md)$)/;
const INDEX = 'docs/README.md';
const SUBINDEXES = ['docs/reference/cli.md', 'docs/protocol/README.md', 'docs/internals/README.md'];

function listFiles(directory: string): string[] {
  return readdirSync(join(ROOT, directory), { withFileTypes: true }).flatMap((entry) => {
    const path = posix.join(directory, entry.name);
    if (!entry.isDirectory()) return isDesktopFile(path) ? [] : path;
    return (directory === '' ? SOURCES.includes(entry.name) : !INSTALLED.test(entry.name)) ? listFiles(path) : [];
  });
}

const read = (path: string): string => readFileSync(join(ROOT, path), 'utf8');
const files = listFiles('');
const repository = new FileSet(ROOT, files);
const manual = files.filter((file) => /^docs\/.*\.md$/.test(file));

test('every link in the repository resolves', () => {
  assert.deepEqual(repository.findBrokenLinks(), []);
});

test('every link in the package resolves inside the package', () => {
  const patterns: string[] = ['README.md', 'LICENSE', ...JSON.parse(read('package.json')).files];
  // matchesGlob compiles its pattern at every call, so the literal prefix is compared first. It also skips negations.
  const packaged = files.filter((file) =>
    patterns.some((one) => file.startsWith(one.split(/[*?[{]/)[0]!) && matchesGlob(file, one)),
  );
  assert.deepEqual(
    manual.filter((page) => !packaged.includes(page)),
    [],
  );
  assert.deepEqual(new FileSet(ROOT, packaged).findBrokenLinks(), []);
});

test('the index lists every page', () => {
  const listed = new Set([INDEX, ...[INDEX, ...SUBINDEXES].flatMap((index) => findLinks(ROOT, index))]);
  assert.deepEqual(
    manual.filter((page) => !listed.has(page)),
    [],
  );
});

test('the source paths in the manual exist', () => {
  const pages = [...manual, 'CONTRIBUTING.md'];
  const missing = pages.flatMap((page) =>
    [...readProse(ROOT, page).matchAll(SOURCE_PATH)].flatMap(([, path]) =>
      repository.has(path!) || NOT_IN_REPOSITORY.test(path!) ? [] : `${page}: ${path}`,
    ),
  );
  assert.deepEqual(missing, []);
});

test('the pages that messages, alerts and comments name exist', () => {
  const missing = files
    .filter((file) =>
      /\.(tsx?|m?js|py|sql|proto|ya?ml|service|tpl|txt)$|^(deploy|bin|\.ci)\/|^docs\/.*\.json$/.test(file),
    )
    .flatMap((file) =>
      [...read(file).matchAll(/(?<!scripts\/)\bdocs\/[\w/-]+\.md(?:#[\w-]+)?/g)].flatMap(([page]) =>
        repository.has(page) ? [] : `${file}: ${page}`,
      ),
    );
  assert.deepEqual(missing, []);
});

test('the reference of the genesis file has every key', () => {
  const page = read('docs/reference/genesis.md');
  assert.deepEqual(
    Object.keys(genesisSchema.shape).filter((key) => !page.includes(`\`${key}\``)),
    [],
  );
});

test('a missing file, a missing heading and a file outside the set are found', () => {
  const root = temporaryDirectory();
  const good = '[a](#from-050) [b](#from-050-1) [c](https://example.org) `[d](code)`';
  writeFileSync(join(root, 'a.md'), `# From 0.5.0\n\n## From 0.5.0\n\n${good} [e](#none) [f](b.md) [g](c.md)\n`);
  writeFileSync(join(root, 'b.md'), '');
  assert.deepEqual(new FileSet(root, ['a.md']).findBrokenLinks(), ['a.md: a.md#none', 'a.md: b.md', 'a.md: c.md']);
});
