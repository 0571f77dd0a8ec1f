import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { buildCommit } from './build-commit.ts';

/** The version of this software, from the package.json above this file. */
export function version(): string {
  let directory = dirname(fileURLToPath(import.meta.url));
  while (!existsSync(join(directory, 'package.json')) && directory !== dirname(directory))
    directory = dirname(directory);
  return (JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8')) as { version: string }).version;
}

/** The output of `--version`. Scripts can rely on the first word being the bare version. */
export function versionWithCommit(): string {
  const commit = buildCommit();
  return commit === null ? version() : `${version()} (commit ${commit})`;
}
