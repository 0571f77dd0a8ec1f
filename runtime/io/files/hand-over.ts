import { constants, fchownSync, fstatSync, lstatSync, type Stats } from 'node:fs';
import { hasCode } from '../../errors.ts';
import { listDirectory } from '../../util/list-directory.ts';
import { openForReading } from './open-for-reading.ts';

const ROOT = 0;
/** Deeper than any file that a process creates in a home. */
const MAX_DEPTH = 6;
/** An entry that has vanished, or has been replaced by a link, a socket or a file. */
const REPLACED = ['ENOENT', 'ELOOP', 'ENXIO', 'ENOTDIR'];
const NO_LINK = constants.O_NOFOLLOW | constants.O_NONBLOCK | constants.O_NOCTTY;

/**
 * Gives the files that root has created below a directory since `sinceMs` to the directory's owner. Older files of root
 * stay its own. The owner can replace any entry meanwhile, so each is reached through the open handle of its parent, and
 * no symbolic or hard link is followed. That needs Linux's /proc.
 * @throws file system errors
 */
export function handOver(directory: string, sinceMs: number): void {
  using top = openForReading(directory, constants.O_DIRECTORY);
  const { uid, gid } = fstatSync(top.fd);
  const visit = (handle: number, depth: number): void => {
    const found = fstatSync(handle);
    if (isCreatedByRoot(found, sinceMs)) fchownSync(handle, uid, gid);
    if (!found.isDirectory() || depth === MAX_DEPTH) return;
    for (const name of listDirectory(`/proc/self/fd/${handle}`)) {
      withEntry(`/proc/self/fd/${handle}/${name}`, sinceMs, (inner) => visit(inner, depth + 1));
    }
  };
  if (uid !== ROOT) visit(top.fd, 0);
}

/** Not every file system records when a file was created. */
function isCreatedByRoot(found: Stats, sinceMs: number): boolean {
  const isOrdinary = found.isDirectory() || (found.isFile() && found.nlink === 1);
  return isOrdinary && found.uid === ROOT && (found.birthtimeMs || found.mtimeMs) >= sinceMs;
}

/** Opens an entry if it is a directory, or a file to hand over. */
function withEntry(path: string, sinceMs: number, work: (handle: number) => void): void {
  try {
    const found = lstatSync(path);
    if (!found.isDirectory() && !isCreatedByRoot(found, sinceMs)) return;
    using entry = openForReading(path, NO_LINK);
    work(entry.fd);
  } catch (error) {
    if (!REPLACED.some((code) => hasCode(error, code))) throw error;
  }
}
