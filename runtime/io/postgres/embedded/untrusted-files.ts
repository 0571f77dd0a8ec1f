import { execFileSync } from 'node:child_process';
import { closeSync, constants, fstatSync, openSync, readFileSync } from 'node:fs';

/** Far larger than any of the files read here. */
const MAX_BYTES = 65_536;

/**
 * Root works in directories where the server's user could replace any entry with a link or a pipe at any time. Checks
 * and changes therefore use a single open handle, and opening it never blocks.
 */
export function withHandle<T>(path: string, flags: number, work: (handle: number) => T): T {
  const handle = openSync(path, constants.O_NONBLOCK | flags);
  try {
    return work(handle);
  } finally {
    closeSync(handle);
  }
}

/**
 * Reads a small regular file. Returns an empty string for anything else.
 * @throws ENOENT, or ELOOP for a link that is not followed
 */
export function readSmallFile(handle: number): string {
  const found = fstatSync(handle);
  return found.isFile() && found.size <= MAX_BYTES ? readFileSync(handle, 'utf8') : '';
}

/**
 * Deletes directories recursively. Unlike rmSync, rm cannot be led outside a directory that is replaced by a link
 * meanwhile.
 */
export function removeDirectories(...paths: string[]): void {
  execFileSync('rm', ['-rf', '--', ...paths], { stdio: 'pipe' });
}
