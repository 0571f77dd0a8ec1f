import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { SnapshotChunkInfo, SnapshotManifest } from '#chain/sync/snapshot.ts';
import { orNull } from '#runtime/errors.ts';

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
export function readIfExists(path: string): Promise<Uint8Array | null> {
  return orNull(readFile(path), 'ENOENT');
}

/** Writes and syncs a file. Its name is durable only after its directory is synced. */
export function writeDurable(path: string, bytes: Uint8Array): Promise<void> {
  return writeFile(path, bytes, { flush: true });
}
