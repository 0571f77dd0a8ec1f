import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { ROOT } from '#test/support/pages.ts';
import { findChromium, findProgram } from '#test/support/programs.ts';
import { hasCommit } from './git.ts';
import type { Job } from './plan.ts';
import type { Requirement } from './scenario.ts';

/** What this machine lacks to run the job. */
export function findMissing({ scenario, releases }: Job): string[] {
  return [
    ...(scenario.needs ?? []).flatMap((requirement) => requirement() ?? []),
    ...releases
      .filter(({ commit }) => !hasCommit(ROOT, commit))
      .map(({ commit }) => `commit ${commit} in the Git history`),
  ];
}

export function programs(...names: string[]): Requirement {
  return () => {
    const missing = names.filter((name) => findProgram(name) === undefined);
    return missing.length === 0 ? null : `${missing.join(', ')} on PATH`;
  };
}

/** A toolchain that is older than a module's `go` line refuses every command. */
export function goFor(directory: string): Requirement {
  return () => {
    const { status } = spawnSync('go', ['list', '-m'], { cwd: join(ROOT, directory) });
    return status === 0 ? null : `the version of Go that ${directory}/go.mod names`;
  };
}

export const linux: Requirement = () => (process.platform === 'linux' ? null : 'Linux');

export const mountNamespace: Requirement = () =>
  spawnSync('unshare', ['--mount', 'true']).status === 0 ? null : 'the privilege to run `unshare --mount`';

export const chromium: Requirement = () => (findChromium() ? null : 'chromium on PATH, or its path in CHROMIUM');

export const valkey: Requirement = () =>
  findProgram('valkey-server', 'redis-server') ? null : 'valkey-server or redis-server on PATH';

export const python: Requirement = () => {
  const check = 'import sys, venv, ensurepip; sys.exit(sys.version_info < (3, 15))';
  return spawnSync('python3', ['-c', check]).status === 0 ? null : 'Python 3.15 or later, with venv';
};
