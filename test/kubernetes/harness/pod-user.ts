import { spawnSync } from 'node:child_process';
import { chmodSync, chownSync, mkdirSync } from 'node:fs';
import { BIN } from '../../support/command.ts';

/** Takes the place of the image's user, because every system has it in /etc/passwd. */
const NOBODY = 65_534;
/** What `fsGroup` makes of a volume: the group can write to it, and owns new files. */
const FS_GROUP_MODE = 0o2775;

/**
 * The user and group ID for pods. As in a cluster, root then owns the volumes, and pods reach them through their group.
 * Undefined without root, or if other users cannot read the checkout. Pods then run as the test's own user.
 */
export function findPodUser(): number | undefined {
  if (process.getuid!() !== 0) return undefined;
  const { status } = spawnSync(process.execPath, [BIN, '--version'], { uid: NOBODY, gid: NOBODY, env: {} });
  return status === 0 ? NOBODY : undefined;
}

export function createVolumeDirectory(path: string, podUser: number | undefined): void {
  mkdirSync(path, { recursive: true });
  if (podUser === undefined) return;
  chownSync(path, 0, podUser);
  chmodSync(path, FS_GROUP_MODE);
}
