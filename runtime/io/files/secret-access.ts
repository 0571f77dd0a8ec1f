import { fchmodSync, fstatSync, realpathSync, type Stats, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { hasCode } from '../../errors.ts';

type Permissions = Pick<Stats, 'mode' | 'uid' | 'gid'>;

/** `restrict`: the file is acceptable, and its owner should remove the group's access. */
export type SecretAccess = 'accept' | 'restrict' | 'refuse';

const ROOT = 0;
const SETGID = 0o2000;
const OWNER_WRITE = 0o200;
const OWNER_EXECUTE = 0o100;
const GROUP = 0o070;
const GROUP_READ = 0o040;
const OTHERS = 0o007;

/** The advice for a file system that gives all files the same mode. */
export const FIXED_MODES_FIX =
  'Use a file system that stores permissions: in WSL, a directory below ~ instead of /mnt/c.';

/**
 * Decides whether a key or password file is private enough. Access for all users is always refused. Group access is
 * refused too, unless a service manager or container platform granted it.
 * @param uid the user that this process runs as
 */
export function classifySecretAccess(file: Permissions, directory: Permissions, uid: number): SecretAccess {
  if ((file.mode & OTHERS) !== 0) return 'refuse';
  if ((file.mode & GROUP) === 0) return 'accept';
  // On each mount of a volume with fsGroup, Kubernetes opens all files to that group and makes the directories setgid.
  const isVolumeGroup = (directory.mode & SETGID) !== 0 && directory.gid === file.gid;
  if (isVolumeGroup && file.uid === uid) return 'restrict';
  if (file.uid !== ROOT) return 'refuse';
  // Root provided the file. A Kubernetes Secret has mode 0440, and stat reports a systemd credential's ACL that way.
  const isProvided = (file.mode & GROUP) === GROUP_READ && (uid !== ROOT || (file.mode & OWNER_WRITE) === 0);
  return isVolumeGroup || isProvided ? 'accept' : 'refuse';
}

/**
 * Applies `classifySecretAccess` to an open file, and removes the group's access where it says so.
 * @returns what is wrong and how to fix it, or null if the file may be used
 */
export function protectSecret(fd: number, path: string): { message: string; mode: string } | null {
  const uid = process.geteuid?.();
  const file = fstatSync(fd);
  // Windows has neither user ids nor these modes.
  if (uid === undefined || (file.mode & (GROUP | OTHERS)) === 0) return null;
  // A terminal, as behind /dev/stdin, stores nothing.
  if (file.isCharacterDevice()) return null;
  const access = classifySecretAccess(file, statSync(dirname(realpathSync(path))), uid);
  if (access === 'restrict') restrictToOwner(fd);
  if (access !== 'refuse') return null;
  const mode = (file.mode & 0o777).toString(8);
  const fix =
    file.uid === uid
      ? 'chmod 600 it.'
      : "chown it to the node's user and chmod 600 it. For a Kubernetes Secret, set defaultMode: 0440 and the pod's fsGroup.";
  // Nobody makes a secret executable, but such a file system does.
  const otherwise = (file.mode & OWNER_EXECUTE) === 0 ? '' : ` If the mode stays ${mode}, move it. ${FIXED_MODES_FIX}`;
  return { message: `${path} is open to other users: ${fix}${otherwise}`, mode };
}

/** Removes the access of all others, unless the file system is read-only. */
export function restrictToOwner(fd: number): void {
  try {
    fchmodSync(fd, fstatSync(fd).mode & 0o700);
  } catch (error) {
    // Secrets are mounted read-only.
    if (!hasCode(error, 'EROFS')) throw error;
  }
}
