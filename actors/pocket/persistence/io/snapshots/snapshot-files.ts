import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { SnapshotChunkInfo, SnapshotManifest } from '../../../chain/state/snapshot.ts';

/** Where the parts of a snapshot lie in its directory: the same for one that was made and one that comes in. */

export function manifestFile(directory: string): string {
  return join(directory, 'manifest');
}

export function chunkFile(directory: string, index: number): string {
  return join(directory, `chunk-${String(index).padStart(5, '0')}`);
}

/** A snapshot that is here as a whole, or claims to be. */
export interface SnapshotSource {
  readonly manifest: SnapshotManifest;
  /** In order, each as the manifest lists it. @throws SNAPSHOT_INCOMPLETE */
  chunks(): AsyncIterable<{ info: SnapshotChunkInfo; bytes: Uint8Array }>;
}

/** The content of a file; null where there is none. */
export async function readIfExists(path: string): Promise<Uint8Array | null> {
  try {
    return await readFile(path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return null;
    throw error;
  }
}
