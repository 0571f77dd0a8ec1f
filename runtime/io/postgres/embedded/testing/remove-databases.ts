import { realpathSync, rmSync } from 'node:fs';
import { attempt } from '../../../../util/attempt.ts';
import { STATE_DIRECTORY } from '../location.ts';
import { findOrphanedLocations, removeLocation } from '../orphans.ts';

/** Deletes a directory, and the databases that root keeps elsewhere for the homes in it. */
export function removeWithDatabases(directory: string): void {
  const real = attempt(() => realpathSync(directory)) ?? directory;
  rmSync(directory, { recursive: true, force: true });
  if (process.getuid?.() !== 0) return;
  for (const location of findOrphanedLocations(STATE_DIRECTORY)) {
    // A server that is still stopping can make this fail.
    if (`${location.home}/`.startsWith(`${real}/`)) attempt(() => removeLocation(location));
  }
}
