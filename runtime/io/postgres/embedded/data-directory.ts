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
        `Use the release that created it, or set database.programs to the programs of version ${version}. docs/operate/database.md shows how to change the version.`,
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
  let advice =
    "Check the disk. Then move the home's database directory aside, and restore a backup or sync from peers.";
  try {
    const version = withHandle(join(data, 'PG_VERSION'), constants.O_NOFOLLOW, readSmallFile).trim();
    if (/^[\d.]+$/.test(version)) return version;
  } catch (error) {
    advice = hasCode(error, 'ENOENT')
      ? 'If its volume is not mounted, mount it. If it is the mount point of a new volume, mount that on the home or its database directory instead. Otherwise move the directory aside.'
      : `Check its permissions and the disk (${(error as Error).message}).`;
  }
  throw new CodedError('EMBEDDED_PLACE', `${data} has no readable PG_VERSION file. ${advice}`, { data });
}
