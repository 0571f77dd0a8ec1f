import { execFileSync } from 'node:child_process';
import { closeSync, constants, fstatSync, openSync, readFileSync } from 'node:fs';

/** Far more than the small files have that are read here. */
const MAX_BYTES = 65_536;

/**
 * Root works where the server's user may write, who could put a link or a pipe in the place of anything at any moment: what is
 * looked at and changed is one opened thing, and opening it waits for nobody.
 */
export function withHandle<T>(path: string, flags: number, work: (handle: number) => T): T {
  const handle = openSync(path, constants.O_NONBLOCK | flags);
  try {
    return work(handle);
  } finally {
    closeSync(handle);
  }
}

/** The text of a small file; empty for anything else that has its name. @throws ENOENT, ELOOP for a link that is not followed */
export function readSmallFile(handle: number): string {
  const found = fstatSync(handle);
  return found.isFile() && found.size <= MAX_BYTES ? readFileSync(handle, 'utf8') : '';
}

/** Deletes folders with all that is in them. Unlike rmSync, rm cannot be led out of a folder by a link that takes its place meanwhile. */
export function removeDirectories(...paths: string[]): void {
  execFileSync('rm', ['-rf', '--', ...paths], { stdio: 'pipe' });
}
