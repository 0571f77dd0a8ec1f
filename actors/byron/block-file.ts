import { closeSync, openSync, readSync } from 'node:fs';
import { CodedError } from '../../runtime/errors.ts';
import { STORED_BLOCK_BYTES, splitBlocks } from './chain/block-stream.ts';

const PIECE_BYTES = 4 * STORED_BLOCK_BYTES;

/** Yields the stored blocks of a file of any size, reading it in chunks. */
export function* readBlockFile(path: string): Generator<Uint8Array> {
  const fd = openSync(path, 'r');
  try {
    let rest: Uint8Array = new Uint8Array();
    for (let isFirst = true, isLast = false; !isLast; isFirst = false) {
      const piece = new Uint8Array(rest.length + PIECE_BYTES);
      piece.set(rest);
      const filled = fill(fd, piece, rest.length, path);
      if (isFirst && filled === 0) throw new CodedError('BYRON_MALFORMED', `${path} is empty.`, { path });
      isLast = filled < piece.length;
      let taken = 0;
      for (const block of splitBlocks(piece.subarray(0, filled), isLast)) {
        taken += block.length;
        yield block;
      }
      rest = piece.subarray(taken, filled);
    }
  } finally {
    closeSync(fd);
  }
}

/** Reads until the buffer is full or the input ends. A pipe returns less per read. */
function fill(fd: number, buffer: Uint8Array, from: number, path: string): number {
  let at = from;
  while (at < buffer.length) {
    const read = readNext(fd, buffer, at, path);
    if (read === 0) break;
    at += read;
  }
  return at;
}

/** Adds the path to read errors, which the system omits (for a directory, for example). */
function readNext(fd: number, buffer: Uint8Array, at: number, path: string): number {
  try {
    return readSync(fd, buffer, at, buffer.length - at, null);
  } catch (error) {
    throw Object.assign(error as Error, { path });
  }
}
