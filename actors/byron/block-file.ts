import { readSync } from 'node:fs';
import { STORED_BLOCK_BYTES, splitBlocks } from '#actors/byron/chain/block-stream.ts';
import { CodedError } from '#runtime/errors.ts';
import { openForReading } from '#runtime/io/files/open-for-reading.ts';

const PIECE_BYTES = 4 * STORED_BLOCK_BYTES;

/** Yields the stored blocks of a file of any size, reading it in chunks. @param offset must be 0 for a pipe */
export function* readBlockFile(path: string, offset = 0): Generator<Uint8Array> {
  using file = openForReading(path);
  let rest: Uint8Array = new Uint8Array();
  let position = offset === 0 ? null : offset;
  for (let isFirst = true, isLast = false; !isLast; isFirst = false) {
    const piece = new Uint8Array(rest.length + PIECE_BYTES);
    piece.set(rest);
    const filled = fill({ fd: file.fd, path, position }, piece, rest.length);
    if (position !== null) position += filled - rest.length;
    if (isFirst && filled === 0) throw new CodedError('BYRON_MALFORMED', `${path} is empty.`, { path });
    isLast = filled < piece.length;
    let taken = 0;
    for (const block of splitBlocks(piece.subarray(0, filled), isLast)) {
      taken += block.length;
      yield block;
    }
    rest = piece.subarray(taken, filled);
  }
}

/** An open file, and where to read. Null reads from the current position. */
interface Input {
  readonly fd: number;
  readonly path: string;
  readonly position: number | null;
}

/** Reads until the buffer is full or the input ends. A pipe returns less per read. */
function fill(input: Input, buffer: Uint8Array, from: number): number {
  let at = from;
  while (at < buffer.length) {
    const read = readNext({ ...input, position: input.position && input.position + at - from }, buffer, at);
    if (read === 0) break;
    at += read;
  }
  return at;
}

/** Adds the path to read errors, which the system omits (for a directory, for example). */
function readNext({ fd, path, position }: Input, buffer: Uint8Array, at: number): number {
  try {
    return readSync(fd, buffer, at, buffer.length - at, position);
  } catch (error) {
    throw Object.assign(error as Error, { path });
  }
}
