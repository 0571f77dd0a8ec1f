import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { readPage } from '#test/support/pages.ts';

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
