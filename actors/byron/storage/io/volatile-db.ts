import { mkdirSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { type Header, headerOf } from '#actors/byron/chain/block.ts';
import { STORED_BLOCK_BYTES, splitBlocks } from '#actors/byron/chain/block-stream.ts';
import type { BlockLocation } from '../core/block-tree.ts';
import { AppendOnlyFile, withDiskErrors } from './disk.ts';

const BLOCKS_PER_FILE = 1_000;
const NAME = /^blocks-(\d+)\.dat$/;
const PIECE_BYTES = 4 * STORED_BLOCK_BYTES;

interface VolatileFile {
  readonly file: AppendOnlyFile;
  /** Number of blocks that are still needed. */
  wanted: number;
  written: number;
}

/** A truncation made when a file was opened. */
export interface Truncation {
  readonly path: string;
  readonly bytes: number;
}

/** The VolatileDB: blocks in arrival order, in files of 1,000. */
export class VolatileDb {
  readonly #directory: string;
  readonly #files = new Map<number, VolatileFile>();
  /** The file that is written to. */
  #current = -1;
  readonly #blocksPerFile: number;

  /** @throws CodedError BYRON_DATABASE_… */
  constructor(directory: string, blocksPerFile = BLOCKS_PER_FILE) {
    this.#directory = directory;
    this.#blocksPerFile = blocksPerFile;
    withDiskErrors(directory, () => {
      mkdirSync(directory, { recursive: true });
      for (const name of readdirSync(directory)) {
        const match = NAME.exec(name);
        if (match !== null) this.#open(Number(match[1]));
      }
    });
  }

  /** Imports the blocks of another file from an offset on. A file that is imported whole is removed. */
  adopt(path: string, from: number): void {
    const next = this.#lastNumber + 1;
    if (from === 0) {
      withDiskErrors(path, () => renameSync(path, this.#path(next)));
      this.#open(next);
      return;
    }
    const source = AppendOnlyFile.open(path);
    const target = this.#open(next).file;
    for (let at = from; at < source.length; at += PIECE_BYTES)
      target.append(source.read(at, Math.min(PIECE_BYTES, source.length - at)));
    source.close();
  }

  /** Yields all blocks in arrival order. An incomplete block at the end of a file is truncated and reported. */
  *blocks(onCut: (cut: Truncation) => void): Generator<{ header: Header; location: BlockLocation }> {
    const numbers = [...this.#files.keys()].sort((a, b) => a - b);
    for (const number of numbers) {
      const one = this.#files.get(number) as VolatileFile;
      for (const { stored, header, offset } of readStoredBlocks(one.file, 0, onCut)) {
        one.wanted++;
        one.written++;
        yield { header, location: { file: number, offset, size: stored.length } };
      }
    }
    this.#current = numbers.at(-1) ?? -1;
  }

  /** @throws CodedError BYRON_DATABASE_…, in which case none is written */
  append(blocks: readonly Uint8Array[]): BlockLocation[] {
    let one = this.#files.get(this.#current);
    if (one === undefined || one.written >= this.#blocksPerFile) {
      one = this.#open(this.#lastNumber + 1);
      this.#current = this.#lastNumber;
    }
    let offset = one.file.length;
    one.file.append(Buffer.concat(blocks));
    one.written += blocks.length;
    one.wanted += blocks.length;
    return blocks.map(({ length: size }) => {
      offset += size;
      return { file: this.#current, offset: offset - size, size };
    });
  }

  /** @param from an offset within the block @throws CodedError BYRON_DATABASE_IO */
  read({ file, offset, size }: BlockLocation, from = 0, length = size - from): Uint8Array {
    return (this.#files.get(file) as VolatileFile).file.read(offset + from, length);
  }

  /** Marks blocks as no longer needed. Returns true if `collect` would now remove a file. */
  forget(locations: Iterable<BlockLocation>): boolean {
    for (const { file } of locations) (this.#files.get(file) as VolatileFile).wanted--;
    return this.#unwanted().length > 0;
  }

  /** Removes the files that hold no needed block. */
  collect(): void {
    for (const [number, { file }] of this.#unwanted()) {
      file.close();
      withDiskErrors(file.path, () => rmSync(file.path, { force: true }));
      this.#files.delete(number);
    }
  }

  close(): void {
    for (const { file } of this.#files.values()) file.close();
  }

  #unwanted(): [number, VolatileFile][] {
    return [...this.#files].filter(([number, { wanted }]) => wanted === 0 && number !== this.#current);
  }

  get #lastNumber(): number {
    return Math.max(-1, ...this.#files.keys());
  }

  #open(number: number): VolatileFile {
    const one = { file: AppendOnlyFile.open(this.#path(number)), wanted: 0, written: 0 };
    this.#files.set(number, one);
    return one;
  }

  #path(number: number): string {
    return join(this.#directory, `blocks-${number}.dat`);
  }
}

interface Found {
  readonly stored: Uint8Array;
  readonly header: Header;
  readonly offset: number;
}

/** Yields a file's blocks from an offset on, and truncates anything after the last complete one. */
export function* readStoredBlocks(
  file: AppendOnlyFile,
  from: number,
  onCut: (cut: Truncation) => void,
): Generator<Found> {
  for (let at = from; at < file.length;) {
    const piece = file.read(at, Math.min(PIECE_BYTES, file.length - at));
    const blocks = splitBlocks(piece, at + piece.length === file.length);
    for (let next = nextOf(blocks); next !== undefined; next = nextOf(blocks)) {
      if (next === 'damaged') {
        onCut({ path: file.path, bytes: file.length - at });
        file.cut(at);
        return;
      }
      yield { ...next, offset: at };
      at += next.stored.length;
    }
  }
}

function nextOf(blocks: Generator<Uint8Array>): Omit<Found, 'offset'> | 'damaged' | undefined {
  try {
    const { value, done } = blocks.next();
    return done ? undefined : { stored: value, header: headerOf(value) };
  } catch {
    return 'damaged';
  }
}
