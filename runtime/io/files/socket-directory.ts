import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** `sun_path` is 108 bytes on Linux and 104 on macOS. This leaves room for a name such as `/.s.PGSQL.5432`. */
const MAX_BYTES = 85;

/** True if Unix sockets work in a directory. PostgreSQL splits its path at commas, and stores it as one line. */
export function canHoldSockets(directory: string): boolean {
  return Buffer.byteLength(directory) <= MAX_BYTES && /^\/[^,\r\n]*$/.test(directory);
}

/** The path of a directory for sockets that cannot be in a home. */
export function temporarySocketDirectory(id: string): string {
  const name = `potoroo-${id}`;
  return join(canHoldSockets(join(tmpdir(), name)) ? tmpdir() : '/tmp', name);
}
