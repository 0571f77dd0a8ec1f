import { linkSync, lstatSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/**
 * An empty file that is hard-linked into both the home and its external data directory. However the home is renamed,
 * the link beside the data shows whether the home still exists, and which one it is.
 */
const ANCHOR = 'anchor';

/** The link count once the home has been deleted and only the link beside the data remains. */
export const ORPHANED_LINK_COUNT = 1;

/** Links a home to the directory of its data. */
export function createAnchor(home: string, directory: string): void {
  if (isAnchored(home, directory)) return;
  const [own, other] = namesOf(home, directory);
  for (const path of [own, other]) rmSync(path, { force: true });
  writeFileSync(own, '');
  try {
    linkSync(own, other);
  } catch {
    // Different file systems, or no hard links. Data without an anchor is never treated as orphaned.
  }
}

/** True if the directory holds the data of this home. */
export function isAnchored(home: string, directory: string): boolean {
  const [own, other] = namesOf(home, directory).map((path) => lstatSync(path, { throwIfNoEntry: false }));
  return own !== undefined && own.ino === other?.ino && own.dev === other.dev;
}

/** The link count of the anchor in a directory, or 0 if there is none. */
export function countAnchorLinks(directory: string): number {
  return lstatSync(join(directory, ANCHOR), { throwIfNoEntry: false })?.nlink ?? 0;
}

function namesOf(home: string, directory: string): [string, string] {
  return [join(home, 'database', ANCHOR), join(directory, ANCHOR)];
}
