import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { ROOT, readPage } from '#test/support/pages.ts';

const { contextFiles } = await import(pathToFileURL(join(ROOT, 'scripts/check/dockerfile.mjs')).href);

test('Git ignores the tarball of `npm pack`, and keys that are created in a checkout', () => {
  const cwd = temporaryDirectory();
  const { name, version } = JSON.parse(readPage('package.json'));
  writeFileSync(join(cwd, '.gitignore'), readPage('.gitignore'));
  writeFileSync(join(cwd, `${name}-${version}.tgz`), '');
  for (const directory of ['keys', 'keystore']) {
    mkdirSync(join(cwd, directory));
    writeFileSync(join(cwd, directory, 'validator.json'), '');
  }
  const git = (...words: string[]): string => execFileSync('git', words, { cwd, encoding: 'utf8' });
  git('init', '--quiet');
  assert.equal(git('ls-files', '--others', '--exclude-standard'), '.gitignore\n');
});

test("Docker's build context has every source directory, and no key that was created in the checkout", () => {
  const root = temporaryDirectory();
  const [included] = /(?<="include": )\[.*?\]/s.exec(readPage('tsconfig.json'))!;
  const sources: string[] = JSON.parse(included).map((path: string) => join(path, 'index.ts'));
  for (const file of [...sources, 'keys/validator.json', 'keystore/validator.json', 'acme.words']) {
    mkdirSync(dirname(join(root, file)), { recursive: true });
    writeFileSync(join(root, file), '');
  }
  const context = contextFiles(root, readPage('deploy/docker/Dockerfile.dockerignore'));
  assert.deepEqual(context.sort(), sources.sort());
});
