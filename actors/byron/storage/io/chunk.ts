import { decodeHeader, hashOfHeader, slotOfHeader } from '#actors/byron/chain/block.ts';
import { equalBytes } from '#wasm/bytes.ts';
import { crc32 } from '#wasm/hash/hash.ts';
import { ChunkIndex, type IndexedBlock } from '../core/chunk-index.ts';
import { AppendOnlyFile } from './disk.ts';
import { readStoredBlocks } from './volatile-db.ts';

/** Offset of the header in a stored block, after the bytes `82 kind 83`. */
export const HEADER_OFFSET = 3;
/** Read size during a full check. */
const PIECE_BYTES = 4_000_000;

/** A block that is moved to the ImmutableDB. */
export interface ImmutableBlock extends Omit<IndexedBlock, 'offset' | 'crc'> {
  readonly stored: Uint8Array;
}

/** The immutable blocks of one epoch: a chunk file and two index files. */
export class Chunk {
  /** Without a file extension. */
  readonly path: string;
  readonly index: ChunkIndex;
  readonly #blocks: AppendOnlyFile;
  readonly #primary: AppendOnlyFile;
  readonly #secondary: AppendOnlyFile;

  private constructor(path: string, index: ChunkIndex, blocks: AppendOnlyFile) {
    this.path = path;
    this.#blocks = blocks;
    this.index = index;
    this.#primary = AppendOnlyFile.open(`${path}.primary`);
    this.#secondary = AppendOnlyFile.open(`${path}.secondary`);
  }

  /** @param path without a file extension @throws CodedError BYRON_DATABASE_… */
  static create(path: string, epoch: bigint, slots: number): Chunk {
    const blocks = AppendOnlyFile.open(`${path}.chunk`);
    blocks.cut(0);
    const chunk = new Chunk(path, new ChunkIndex(epoch, slots), blocks);
    chunk.writeIndex(false);
    return chunk;
  }

  /**
   * Opens and checks a chunk: always its last block, because files tear at the end, and every block if `isThorough`.
   * The index on disk may still differ (see `writeIndex`). `damagedBytes` is the amount truncated from the first
   * corrupt block on.
   */
  static open(path: string, { epoch, slots, isThorough, adopt }: ChunkOptions): { chunk: Chunk; damagedBytes: number } {
    const blocks = AppendOnlyFile.open(`${path}.chunk`);
    const secondary = AppendOnlyFile.open(`${path}.secondary`);
    const hasBoundary = blocks.length > 2 && blocks.read(0, 2)[1] === 0;
    const read = ChunkIndex.read(epoch, slots, secondary.read(0, secondary.length), hasBoundary);
    secondary.close();
    const index = read ?? new ChunkIndex(epoch, slots);
    const bad = isThorough ? firstDamaged(blocks, index) : undefined;
    if (bad === undefined) {
      const damagedBytes = readEnd(blocks, index);
      return { chunk: new Chunk(path, index, blocks), damagedBytes };
    }
    const damagedBytes = blocks.length - index.offset(bad);
    adopt(blocks.path, index.offset(bad + 1));
    blocks.cut(index.offset(bad));
    index.cut(bad);
    return { chunk: new Chunk(path, index, blocks), damagedBytes };
  }

  /** @throws CodedError BYRON_DATABASE_…, in which case none is written */
  append(blocks: readonly ImmutableBlock[]): void {
    const { count, openPrimaryBytes } = this.index;
    const { length } = this.#blocks;
    let offset = length;
    for (const { stored, ...block } of blocks) {
      this.index.add({ ...block, offset, crc: crc32(stored) });
      offset += stored.length;
    }
    try {
      this.#blocks.append(Buffer.concat(blocks.map(({ stored }) => stored)));
      this.#secondary.append(this.index.secondary(count));
      this.#primary.append(this.index.primary().subarray(openPrimaryBytes, this.index.openPrimaryBytes));
    } catch (error) {
      this.index.cut(count);
      this.#blocks.cut(length);
      this.#secondary.cut(this.index.secondary().length);
      this.#primary.cut(openPrimaryBytes);
      throw error;
    }
  }

  /** The stored block at a position. @throws CodedError BYRON_DATABASE_IO */
  read(position: number): Uint8Array {
    const offset = this.index.offset(position);
    return this.#blocks.read(offset, this.size(position));
  }

  header(position: number): Uint8Array {
    return this.#blocks.read(this.index.offset(position) + HEADER_OFFSET, this.index.at(position).headerSize);
  }

  size(position: number): number {
    const end = position + 1 < this.index.count ? this.index.offset(position + 1) : this.#blocks.length;
    return end - this.index.offset(position);
  }

  /** The previous hash of the first block. */
  previous(): Uint8Array {
    return decodeHeader(this.index.at(0).isBoundary ? 0 : 1, this.header(0)).previous;
  }

  lastHash(): Uint8Array {
    return this.index.at(this.index.count - 1).hash;
  }

  /** Finishes the epoch: completes the primary index and syncs all files. */
  finish(): void {
    this.#primary.append(this.index.primary().subarray(this.#primary.length));
    this.sync();
  }

  sync(): void {
    for (const file of [this.#blocks, this.#secondary, this.#primary]) file.sync();
  }

  close(): void {
    for (const file of [this.#blocks, this.#secondary, this.#primary]) file.close();
  }

  /** Rewrites index files that do not match the blocks. True if any did not. @param isOver another epoch follows */
  writeIndex(isOver: boolean): boolean {
    const whole = this.index.primary();
    const primary = isOver ? whole : whole.subarray(0, this.index.openPrimaryBytes);
    const files = [
      [this.#primary, primary],
      [this.#secondary, this.index.secondary()],
    ] as const;
    const wrong = files.filter(([file, wanted]) => Buffer.compare(file.read(0, file.length), wanted) !== 0);
    for (const [file, wanted] of wrong) file.replace(wanted);
    return wrong.length > 0;
  }
}

interface ChunkOptions {
  readonly epoch: bigint;
  readonly slots: number;
  readonly isThorough: boolean;
  /** Salvages the complete blocks that follow a corrupt one, from an offset in a file. */
  readonly adopt: (path: string, from: number) => void;
}

/** The position of the first corrupt block. `readEnd` checks the last one. */
function firstDamaged(blocks: AppendOnlyFile, index: ChunkIndex): number | undefined {
  const last = index.count - 1;
  for (let first = 0; first < last;) {
    const from = index.offset(first);
    let next = first + 1;
    while (next < last && index.offset(next) - from < PIECE_BYTES) next++;
    const piece = blocks.read(from, Math.min(index.offset(next), blocks.length) - from);
    for (let i = first; i < next; i++) {
      const stored = piece.subarray(index.offset(i) - from, index.offset(i + 1) - from);
      if (crc32(stored) !== index.at(i).crc) return i;
    }
    first = next;
  }
  return undefined;
}

/**
 * Scans the file from the last indexed block, or from the start without an index, because more blocks may follow.
 * Truncates corrupt data and returns its size.
 */
function readEnd(blocks: AppendOnlyFile, index: ChunkIndex): number {
  const { length } = blocks;
  const last = index.count > 0 ? index.at(index.count - 1) : undefined;
  index.cut(Math.max(0, index.count - 1));
  for (const { stored, header, offset } of readStoredBlocks(blocks, last?.offset ?? 0, () => undefined)) {
    const crc = crc32(stored);
    const isLinked = index.count === 0 || equalBytes(header.previous, index.at(index.count - 1).hash);
    if (!isLinked || (last?.offset === offset && last.crc !== crc)) {
      blocks.cut(offset);
      break;
    }
    const { isBoundary, bytes } = header;
    const slot = slotOfHeader(header, BigInt(index.slots));
    index.add({ isBoundary, slot, hash: hashOfHeader(header), offset, headerSize: bytes.length, crc });
  }
  return length - blocks.length;
}
