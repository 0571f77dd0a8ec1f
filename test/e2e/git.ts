import { spawnSync } from 'node:child_process';

/** Git may be missing, and a source archive has no history. */
export function hasCommit(repository: string, commit: string): boolean {
  return spawnSync('git', ['rev-parse', '--verify', `${commit}^{commit}`], { cwd: repository }).status === 0;
}
