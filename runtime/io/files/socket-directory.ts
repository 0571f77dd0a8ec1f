import { mkdtempDisposableSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join, resolve } from 'node:path';

/** Linux allows 107 bytes, macOS 103. Node.js may silently truncate a longer path. */
export const MAX_SOCKET_PATH_BYTES = 103;
/** Leaves room for a name such as `/.s.PGSQL.5432`. */
const MAX_DIRECTORY_BYTES = 85;

/** True if Unix sockets work in a directory. PostgreSQL splits its path at commas, and stores it as one line. */
export function canHoldSockets(directory: string): boolean {
  return Buffer.byteLength(directory) <= MAX_DIRECTORY_BYTES && /^\/[^,\r\n]*$/.test(directory);
}

/** The path of a directory for sockets that cannot be in a home. */
export function temporarySocketDirectory(id: string): string {
  const name = `potoroo-${id}`;
  return join(canHoldSockets(join(tmpdir(), name)) ? tmpdir() : '/tmp', name);
}

/**
 * Reaches a socket in a directory whose path is too long, through a symbolic link that exists during the call.
 * @param open calls `connect` or `listen`, which both use a path before they return
 */
export function withShortSocketPath<T>(path: string, open: (path: string) => T): T {
  if (Buffer.byteLength(path) <= MAX_SOCKET_PATH_BYTES) return open(path);
  const isTemporaryShort = canHoldSockets(join(tmpdir(), basename(path)));
  using directory = mkdtempDisposableSync(join(isTemporaryShort ? tmpdir() : '/tmp', 'potoroo-'));
  symlinkSync(resolve(dirname(path)), join(directory.path, 'd'));
  return open(join(directory.path, 'd', basename(path)));
}
