import { execFileSync, spawnSync } from 'node:child_process';
import { chmodSync, chownSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { BIN } from '#test/support/command.ts';

/** Takes the place of the image's user, because every system has it in /etc/passwd. */
const NOBODY = 65_534;
/** What `fsGroup` makes of a volume: the group can write to it, and owns new files. */
const FS_GROUP_MODE = 0o2775;

/**
 * The user and group ID for pods. As in a cluster, root then owns the volumes, and pods reach them through their group.
 * Undefined without root, or if other users cannot read the checkout. Pods then run as the test's own user.
 */
export function findPodUser(): number | undefined {
  return process.getuid!() === 0 && canRun(NOBODY, BIN) ? NOBODY : undefined;
}

/** Returns a checkout that pods can run: this one, or a copy at `copy` if it is in a private home. */
export function shareCheckout(checkout: string, copy: string, podUser: number | undefined): string {
  if (podUser === undefined || canRun(podUser, join(checkout, 'bin/potoroo'))) return checkout;
  execFileSync('cp', ['-a', `${checkout}/.`, copy]);
  execFileSync('chmod', ['-R', 'a+rX', copy]);
  return copy;
}

function canRun(user: number, script: string): boolean {
  return spawnSync(process.execPath, [script, '--version'], { uid: user, gid: user, env: {} }).status === 0;
}

export function createVolumeDirectory(path: string, podUser: number | undefined): void {
  mkdirSync(path, { recursive: true });
  if (podUser === undefined) return;
  chownSync(path, 0, podUser);
  chmodSync(path, FS_GROUP_MODE);
}
