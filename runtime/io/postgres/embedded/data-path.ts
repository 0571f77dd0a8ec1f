import { lstatSync, symlinkSync, unlinkSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { CodedError } from '../../../errors.ts';
import { ensurePrivateDirectory, type ServerLocation } from './location.ts';
import type { Identity } from './program.ts';

/** PostgreSQL truncates paths at 1,024 bytes (MAXPGPATH). The rest is for the names below a directory. */
export const MAX_DIRECTORY_BYTES = 900;

/**
 * The path by which PostgreSQL knows the data directory. It leads through a symbolic link beside the socket if the real
 * one is too long, or would not fit on one line of postmaster.pid.
 */
export function dataPathOf({ data, socket }: ServerLocation): string {
  const isUsable = Buffer.byteLength(data) <= MAX_DIRECTORY_BYTES && !/[\r\n]/.test(data);
  return isUsable ? data : join(socket, 'potoroo-server', basename(data));
}

/**
 * Returns `dataPathOf`, and creates its link. Call it before each use, because the system may clean up /tmp.
 * @throws EMBEDDED_PLACE
 */
export function prepareDataPath(location: ServerLocation, identity: Identity | undefined): string {
  const path = dataPathOf(location);
  if (path === location.data) return path;
  ensurePrivateDirectory(location.socket, identity);
  try {
    if (lstatSync(dirname(path), { throwIfNoEntry: false })) unlinkSync(dirname(path));
    symlinkSync(dirname(location.data), dirname(path));
  } catch (cause) {
    throw new CodedError(
      'EMBEDDED_PLACE',
      `PostgreSQL needs a link to this home, which cannot be created (${(cause as Error).message}). ` +
        'Move the home to a shorter path without line breaks, or set database.url.',
      { directory: location.socket },
      { cause },
    );
  }
  return path;
}
