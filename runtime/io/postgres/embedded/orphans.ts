import { dirname, join } from 'node:path';
import type { Logger } from 'pino';
import { hasCode, toErrorRecord } from '../../../errors.ts';
import { countAnchorLinks, ORPHANED_LINK_COUNT } from './anchor.ts';
import { directoriesIn, isClaimed, outside, readLocation, type ServerLocation } from './location.ts';
import { stopOrphanedServer } from './server.ts';
import { removeDirectories } from './untrusted-files.ts';

/**
 * Finds data in the state directory whose home cannot be found. The home may have been deleted, but it may as well have
 * been moved to another disk, or be on one that is not mounted.
 */
export function findOrphanedLocations(stateDirectory: string): ServerLocation[] {
  const locations: ServerLocation[] = [];
  for (const directory of directoriesIn(stateDirectory)) {
    const location = readLocation(join(directory, 'place.json'));
    // A home that was restored from a backup is not anchored until it is started.
    if (location === undefined || countAnchorLinks(directory) > ORPHANED_LINK_COUNT || isClaimed(location)) continue;
    // Do not use the paths in the record for removal, because the server's user can modify it.
    locations.push({ ...outside(location.home, directory), disposable: location.disposable === true });
  }
  return locations;
}

/** Deletes an orphaned location, whose server must be stopped. Several processes can do this concurrently. */
export function removeLocation(location: ServerLocation): void {
  // The directory that marks it as an orphan is removed last, so an interrupted removal is retried.
  removeDirectories(location.socket, location.data, dirname(location.data));
}

/** Deletes the data of disposable homes that are gone, and reports all other orphans. */
export async function removeDisposableOrphans(stateDirectory: string, log: Logger): Promise<void> {
  const orphans = findOrphanedLocations(stateDirectory);
  // Without an anchor, the home is on another file system, where it may only have been renamed.
  const disposable = orphans.filter((one) => one.disposable && countAnchorLinks(dirname(one.data)) > 0);
  for (const location of disposable) {
    log.info({ home: location.home, data: location.data }, 'removing the database of a deleted local network');
    try {
      await stopOrphanedServer(location, log);
      removeLocation(location);
    } catch (error) {
      if (!hasCode(error, 'EMBEDDED_BUSY')) throw error;
      log.warn({ error: toErrorRecord(error) }, 'keeping the database of a deleted home: a server still uses it');
    }
  }
  const count = orphans.length - disposable.length;
  if (count > 0) log.info({ count }, 'keeping databases whose homes cannot be found: see `potoroo db orphans`');
}
