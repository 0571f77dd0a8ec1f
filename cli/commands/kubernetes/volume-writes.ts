import { chmodSync, readFileSync, statSync } from 'node:fs';
import { sep } from 'node:path';
import { releaseReserve } from '#actors/pocket/persistence/io/pruning/disk-reserve.ts';
import { hasCode } from '#runtime/errors.ts';
import { findDataDirectory } from '#runtime/io/postgres/embedded/location.ts';
import { writeFileAtomically } from '#runtime/util/atomic-write.ts';

/** Writes to a volume that may be full. Nobody can enter a pod to free space until its init container has succeeded. */

const PRIVATE = 0o600;

/** Gives a file this text and mode 0600. That needs no space if it has the text already. */
export function writeIfChanged(path: string, text: string): void {
  const found = statSync(path, { throwIfNoEntry: false });
  const isOwn = found !== undefined && found.uid === process.geteuid?.();
  if (isOwn && (found.mode & 0o777) !== PRIVATE) chmodSync(path, PRIVATE);
  if (!isOwn || readFileSync(path, 'utf8') !== text) writeFileAtomically(path, text, PRIVATE);
}

/** Returns false if the volume is full. */
export async function tryWrite(write: () => void | Promise<void>): Promise<boolean> {
  try {
    await write();
    return true;
  } catch (error) {
    if (isNoSpace(error)) return false;
    throw error;
  }
}

/** As `tryWrite`, with a second attempt in the space that the node has reserved. */
export async function tryWriteWithReserve(home: string, write: () => Promise<void>): Promise<boolean> {
  if (await tryWrite(write)) return true;
  const data = findDataDirectory(home);
  // A copy of a home still names the directory of the original.
  if (data?.startsWith(home + sep)) releaseReserve(data);
  return tryWrite(write);
}

function isNoSpace(error: unknown): boolean {
  return hasCode(error, 'ENOSPC') || hasCode(error, 'EDQUOT') || (error instanceof Error && isNoSpace(error.cause));
}
