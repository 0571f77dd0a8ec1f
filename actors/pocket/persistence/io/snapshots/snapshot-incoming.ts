import { mkdir, rename, rm } from 'node:fs/promises';
import { equalBytes } from '#chain/encoding/hex.ts';
import { nullIfInvalid } from '#chain/encoding/invalid-data.ts';
import {
  decodeSnapshotManifest,
  isSnapshotChunk,
  type SnapshotChunkInfo,
  type SnapshotManifest,
} from '#chain/sync/snapshot.ts';
import { CodedError, invariant } from '#runtime/errors.ts';
import { syncDirectory } from '#runtime/util/atomic-write.ts';
import { chunkFile, manifestFile, readIfExists, writeDurable } from './snapshot-files.ts';

/**
 * The snapshot that is being downloaded. Chunks are stored durably, so after a restart the same manifest resumes the
 * download. A different manifest starts over.
 */
export class IncomingSnapshot {
  readonly #directory: string;
  #begun: { bytes: Uint8Array; manifest: SnapshotManifest; missing: Set<number> } | null = null;

  constructor(directory: string) {
    this.#directory = directory;
  }

  /** @throws SNAPSHOT_NOT_BEGUN */
  get manifest(): SnapshotManifest {
    return this.#required.manifest;
  }

  /** @returns indexes of the chunks that are still missing, ascending @throws SNAPSHOT_* */
  async begin(bytes: Uint8Array): Promise<number[]> {
    const manifest = decodeSnapshotManifest(bytes);
    if (this.#begun === null || !equalBytes(this.#begun.bytes, bytes)) {
      this.#begun = null;
      const stored = await readIfExists(manifestFile(this.#directory));
      const isSame = stored !== null && equalBytes(stored, bytes);
      if (!isSame) await this.#start(bytes);
      this.#begun = { bytes, manifest, missing: await this.#missing(manifest.chunks, isSame) };
    }
    return [...this.#begun.missing];
  }

  /**
   * Stores a chunk durably.
   * @throws SNAPSHOT_NOT_BEGUN, SNAPSHOT_CHUNK_MISMATCH
   */
  async put(index: number, chunk: Uint8Array): Promise<void> {
    const { manifest, missing } = this.#required;
    const info = manifest.chunks[index];
    if (info === undefined || !isSnapshotChunk(info, chunk))
      throw mismatch(index, chunk.length, manifest.chunks.length);
    if (!missing.has(index)) return;
    const path = chunkFile(this.#directory, index);
    await writeDurable(`${path}.new`, chunk);
    await rename(`${path}.new`, path);
    missing.delete(index);
  }

  /** @throws SNAPSHOT_NOT_BEGUN, SNAPSHOT_INCOMPLETE */
  requireComplete(): void {
    const { manifest, missing } = this.#required;
    if (missing.size === 0) return;
    throw new CodedError(
      'SNAPSHOT_INCOMPLETE',
      `${missing.size} of ${manifest.chunks.length} chunks are missing. Fetch them before finishing the restore.`,
      { missing: missing.size, chunks: manifest.chunks.length, first: [...missing][0] },
    );
  }

  /**
   * The chunks in order.
   * @throws SNAPSHOT_INCOMPLETE if a stored chunk is missing or damaged
   */
  async *chunks(): AsyncGenerator<{ info: SnapshotChunkInfo; bytes: Uint8Array }> {
    const { manifest, missing } = this.#required;
    for (const [index, info] of manifest.chunks.entries()) {
      const bytes = await readIfExists(chunkFile(this.#directory, index));
      if (bytes === null || !isSnapshotChunk(info, bytes)) {
        missing.add(index);
        this.requireComplete();
        return;
      }
      yield { info, bytes };
    }
  }

  /** Hands the complete directory to `take`. */
  async end(take: (directory: string, height: bigint) => Promise<void>): Promise<void> {
    const { height } = this.manifest.header;
    invariant(this.#required.missing.size === 0, 'only a complete snapshot is served to peers');
    this.#begun = null;
    await take(this.#directory, height);
  }

  async discard(): Promise<void> {
    this.#begun = null;
    await rm(this.#directory, { recursive: true, force: true });
  }

  /** Discards a partial snapshot that the chain has passed, or that cannot be read. */
  async discardUnlessAbove(height: bigint): Promise<void> {
    const stored = await readIfExists(manifestFile(this.#directory));
    const manifest = stored && nullIfInvalid(() => decodeSnapshotManifest(stored));
    if (manifest === null || manifest.header.height <= height) await this.discard();
  }

  get #required() {
    if (this.#begun !== null) return this.#begun;
    throw new CodedError('SNAPSHOT_NOT_BEGUN', 'No snapshot restore is in progress. Send the manifest first.');
  }

  async #start(bytes: Uint8Array): Promise<void> {
    await this.discard();
    await mkdir(this.#directory, { recursive: true });
    await writeDurable(manifestFile(this.#directory), bytes);
    await syncDirectory(this.#directory);
  }

  async #missing(chunks: readonly SnapshotChunkInfo[], mayBeThere: boolean): Promise<Set<number>> {
    const missing = new Set<number>();
    for (const [index, info] of chunks.entries()) {
      const bytes = mayBeThere ? await readIfExists(chunkFile(this.#directory, index)) : null;
      if (bytes === null || !isSnapshotChunk(info, bytes)) missing.add(index);
    }
    return missing;
  }
}

function mismatch(index: number, bytes: number, chunks: number): CodedError {
  const message = `Chunk ${index} does not match the manifest. Fetch it from another peer.`;
  return new CodedError('SNAPSHOT_CHUNK_MISMATCH', message, { index, bytes, chunks });
}
