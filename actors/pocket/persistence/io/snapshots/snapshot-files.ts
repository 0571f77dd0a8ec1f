import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { SnapshotChunkInfo, SnapshotManifest } from '../../../chain/state/snapshots/snapshot.ts';

/** The layout of a snapshot directory, which is the same for created and downloaded snapshots. */

export function manifestFile(directory: string): string {
  return join(directory, 'manifest');
}

export function chunkFile(directory: string, index: number): string {
  return join(directory, `chunk-${String(index).padStart(5, '0')}`);
}

/** A local snapshot that is expected to be complete. */
export interface SnapshotSource {
  readonly manifest: SnapshotManifest;
  /**
   * The chunks in order, each checked against the manifest.
   * @throws SNAPSHOT_INCOMPLETE
   */
  chunks(): AsyncIterable<{ info: SnapshotChunkInfo; bytes: Uint8Array }>;
}

/** The contents of a file, or null if it does not exist. */
export async function readIfExists(path: string): Promise<Uint8Array | null> {
  try {
    return await readFile(path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return null;
    throw error;
  }
}
