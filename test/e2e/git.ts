import { spawnSync } from 'node:child_process';

/** What Git prints, or null if it fails: it may be missing, and a source archive has no history. */
function git(repository: string, ...args: string[]): string | null {
  const { status, stdout } = spawnSync('git', args, { cwd: repository, encoding: 'utf8' });
  return status === 0 ? stdout : null;
}

export function hasCommit(repository: string, ref: string): boolean {
  return git(repository, 'rev-parse', '--verify', '--end-of-options', `${ref}^{commit}`) !== null;
}

/** Whether these paths differ from a commit, apart from their prose and their tests. True if Git cannot tell. */
export function hasChanged(repository: string, commit: string, paths: readonly string[]): boolean {
  const files = ['--', ...paths, ':!*.md', ':!*.test.ts'];
  const edited = git(repository, 'diff', '--name-only', commit, ...files);
  return edited !== '' || git(repository, 'ls-files', '--others', '--exclude-standard', ...files) !== '';
}
