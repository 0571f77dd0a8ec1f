import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { findProgram } from '../support/programs.ts';
import { findBase, listChanges } from './git.ts';

const directory = mkdtempSync(join(tmpdir(), 'potoroo-git-'));
const origin = join(directory, 'origin');
after(() => rmSync(directory, { recursive: true, force: true }));

function git(cwd: string, ...args: string[]): void {
  const settings = ['user.name=test', 'user.email=test@example.invalid', 'commit.gpgsign=false'];
  execFileSync('git', [...settings.flatMap((setting) => ['-c', setting]), ...args], { cwd, stdio: 'pipe' });
}

function commit(repository: string, file: string, text = file): void {
  writeFileSync(join(repository, file), text);
  git(repository, 'add', file);
  git(repository, 'commit', '-m', file);
}

function clone(name: string, ...options: string[]): string {
  git(directory, 'clone', ...options, `file://${origin}`, name);
  return join(directory, name);
}

const changesOf = (repository: string): string[] => listChanges(repository, findBase(repository)!);

describe('changed files', { skip: findProgram('git') === undefined && 'Git is not installed' }, () => {
  before(() => {
    mkdirSync(origin);
    git(origin, 'init');
    const setVersion = (version: string) => commit(origin, 'package.json', JSON.stringify({ version }, null, 2));
    setVersion('1.0.0');
    commit(origin, 'released');
    setVersion('1.1.0');
    commit(origin, 'feature');
    setVersion('1.2.0');
    commit(origin, 'fix');
  });

  it('of a fresh clone are those since the previous version', () => {
    assert.deepEqual(changesOf(clone('fresh')), ['fix', 'package.json', 'feature']);
    assert.deepEqual(changesOf(origin), ['fix', 'package.json', 'feature']);
  });

  it('of a branch are its own, with the uncommitted ones first', () => {
    const branch = clone('branch');
    commit(branch, 'first');
    commit(branch, 'second');
    for (const file of ['released', 'untracked']) writeFileSync(join(branch, file), 'edited');
    assert.deepEqual(changesOf(branch), ['released', 'untracked', 'second', 'first']);
  });

  it('are unknown without history', () => {
    assert.equal(findBase(clone('shallow', '--depth', '1')), null);
    assert.equal(findBase(directory), null);
  });
});
