import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { temporaryDirectory } from '../../runtime/testing/temporary-directory.ts';
import { findProgram } from '../support/programs.ts';
import { hasChanged } from './git.ts';

test('a change counts whether or not it is committed', { skip: !findProgram('git') && 'needs Git' }, () => {
  const cwd = temporaryDirectory();
  const settings = ['user.name=test', 'user.email=test@example.invalid', 'commit.gpgsign=false'].flatMap((one) => [
    '-c',
    one,
  ]);
  const git = (...args: string[]) => execFileSync('git', [...settings, ...args], { cwd, stdio: 'pipe' });
  const isChanged = (since = 'HEAD') => hasChanged(cwd, since, ['deploy']);
  git('init');
  assert.ok(isChanged(), 'without history');
  git('commit', '--allow-empty', '-m', 'first');
  mkdirSync(join(cwd, 'deploy'));
  for (const file of ['other.ts', 'deploy/README.md']) writeFileSync(join(cwd, file), '');
  assert.ok(!isChanged());
  writeFileSync(join(cwd, 'deploy/values.yaml'), '');
  assert.ok(isChanged());
  git('add', '.');
  git('commit', '-m', 'second');
  assert.deepEqual([isChanged(), isChanged('HEAD~')], [false, true]);
});
