import { constants, fchmodSync, fstatSync } from 'node:fs';
import { join } from 'node:path';
import { CodedError, hasCode } from '../../../errors.ts';
import type { Binaries } from './binaries.ts';
import type { Identity } from './program.ts';
import { readSmallFile, withHandle } from './untrusted-files.ts';

/** PostgreSQL refuses a data directory that its group can write to or that others can access. */
const FORBIDDEN_MODE_BITS = 0o027;

/**
 * Checks that these programs can run an existing data directory, and restores its mode. Kubernetes makes it
 * group-writable each time it mounts a volume with `fsGroup`.
 * @throws EMBEDDED_PLACE, EMBEDDED_VERSION
 */
export function prepareDataDirectory(data: string, binaries: Binaries, identity: Identity | undefined): void {
  const owner = identity?.uid ?? process.getuid?.();
  const version = readVersion(data);
  if (version !== String(binaries.version)) {
    throw new CodedError(
      'EMBEDDED_VERSION',
      `${data} was created by PostgreSQL ${version}, but the programs in ${binaries.directory} are version ${binaries.version}. ` +
        `Set database.programs to the programs of version ${version}, or delete the home's database directory to sync from peers.`,
      { data, found: version, version: binaries.version },
    );
  }
  withHandle(data, constants.O_DIRECTORY, (handle) => {
    const { uid, mode } = fstatSync(handle);
    if (uid === owner && (mode & FORBIDDEN_MODE_BITS) !== 0) fchmodSync(handle, 0o700);
  });
}

/** @throws EMBEDDED_PLACE */
function readVersion(data: string): string {
  let advice = 'Restore it from a backup, or delete it to sync from peers.';
  try {
    const version = withHandle(join(data, 'PG_VERSION'), constants.O_NOFOLLOW, readSmallFile).trim();
    if (/^[\d.]+$/.test(version)) return version;
  } catch (error) {
    advice = hasCode(error, 'EACCES')
      ? 'Run the node as the user that owns the directory.'
      : 'If it is the mount point of a volume, mount the volume on the home or its database directory instead. Otherwise delete it.';
  }
  throw new CodedError('EMBEDDED_PLACE', `${data} has no readable PG_VERSION file. ${advice}`, { data });
}
