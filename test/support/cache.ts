import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { acquireLock } from '#runtime/io/files/file-lock.ts';
import { listDirectory } from '#runtime/util/list-directory.ts';

/** What tests build or download. All checkouts share it. `.ci/install-programs` uses the same path. */
export const CACHE = join(process.env.XDG_CACHE_HOME || join(homedir(), '.cache'), 'potoroo-tests');

/**
 * Returns a directory of the cache, which `build` fills unless an earlier call has completed it.
 * @param key must change whenever the result would: a commit, or a name with `digestOf` its sources
 * @throws HOME_IN_USE if another process is building the same entry
 */
export function cached(key: string, build: (directory: string) => void, cache = CACHE): string {
  const directory = join(cache, key);
  const marker = join(directory, '.complete');
  if (existsSync(marker)) return directory;
  const release = acquireLock(`${directory}.lock`, directory);
  try {
    console.log(`Building ${directory}. This happens once, and can take minutes.`);
    rmSync(directory, { recursive: true, force: true });
    mkdirSync(directory);
    build(directory);
    writeFileSync(marker, '');
    return directory;
  } finally {
    release();
  }
}

/** A short hash of the content of these files and directories. It is the same in every checkout. */
export function digestOf(...paths: string[]): string {
  const hash = createHash('sha256');
  for (const path of paths) {
    if (!statSync(path).isDirectory()) hash.update(readFileSync(path));
    else for (const name of listDirectory(path).sort()) hash.update(`${name}/${digestOf(join(path, name))}`);
  }
  return hash.digest('hex').slice(0, 12);
}
