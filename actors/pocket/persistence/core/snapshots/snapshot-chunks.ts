import {
  encodeSnapshotChunk,
  MAX_SNAPSHOT_CHUNK_BYTES,
  SNAPSHOT_CHUNK_FRAME_BYTES,
  type SnapshotChunkInfo,
  type SnapshotTree,
  snapshotValueBytes,
} from '#chain/sync/snapshot.ts';
import { invariant } from '#runtime/errors.ts';
import { sha256 } from '#wasm/hash/hash.ts';

/** A chunk as it is written to disk and listed in the manifest. */
export interface CutChunk {
  readonly bytes: Uint8Array;
  readonly info: SnapshotChunkInfo;
}

/**
 * Packs the values of the trees into chunks, filling each as far as possible. The boundaries depend only on the values,
 * so all nodes produce the same chunks.
 */
export class ChunkCutter {
  #tree: SnapshotTree | null = null;
  #values: Uint8Array[] = [];
  #bytes = SNAPSHOT_CHUNK_FRAME_BYTES;

  /**
   * Adds a value. If it does not fit, returns the completed chunk before it.
   * @throws SNAPSHOT_MALFORMED
   */
  add(tree: SnapshotTree, value: Uint8Array): CutChunk | null {
    invariant(this.#tree === null || this.#tree <= tree, 'a snapshot has its trees in order of name');
    const bytes = snapshotValueBytes(value);
    const isFull = tree !== this.#tree || this.#bytes + bytes > MAX_SNAPSHOT_CHUNK_BYTES;
    const full = isFull ? this.end() : null;
    this.#tree = tree;
    this.#values.push(value);
    this.#bytes += bytes;
    return full;
  }

  /**
   * Returns the last chunk, or null if no values remain.
   * @throws SNAPSHOT_MALFORMED
   */
  end(): CutChunk | null {
    if (this.#tree === null || this.#values.length === 0) return null;
    const [tree, values] = [this.#tree, this.#values];
    this.#values = [];
    this.#bytes = SNAPSHOT_CHUNK_FRAME_BYTES;
    const bytes = encodeSnapshotChunk({ tree, values });
    return { bytes, info: { tree, hash: sha256(bytes), bytes: bytes.length, rows: values.length } };
  }
}
