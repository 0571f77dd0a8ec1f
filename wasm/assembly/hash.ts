/**
 * Hashing by pointer. The host writes messages to INPUT and their offsets to OFFSETS, calls a function, and reads the
 * digests from OUTPUT. All memory is static, and no object crosses the boundary.
 */

import { blake2b224, blake2b256 } from './blake2b';
import { sha3Spans } from './sha3';
import { hashSpans } from './sha256/batch';
import { begin, end, update } from './sha512';
import { SLICE_BYTES, SLICES } from './slices';

export { markBelow } from './relay';
export { hashEqual, hashMixed } from './sha256/batch';
export { SLICES, shapeSlices } from './slices';

/** The input buffer holds a whole batch of typical relays. */
export const INPUT_BYTES: usize = 1048576;
export const INPUT: usize = memory.data(1048576, 16);
/** The maximum number of messages in a batch. */
export const BATCH_MAX: u32 = 4096;
/** For messages of different lengths: the u32 offset of each, followed by the end of the last. */
export const OFFSETS: usize = memory.data(16400, 16);
/** The digests of a batch, concatenated. */
export const OUTPUT: usize = memory.data(262144, 16);
/** The relay difficulty target, a big-endian 256-bit number. */
export const TARGET: usize = memory.data(32, 16);
/** One bit per message of a batch. */
export const BITMAP: usize = memory.data(512, 16);

export function sha256Slices(count: u32, target: usize): void {
  hashSpans(0, SLICES, SLICE_BYTES, count, target);
}

export function sha3Slices(count: u32, target: usize): void {
  sha3Spans(0, SLICES, SLICE_BYTES, count, target);
}

/** SHA3-256 of messages of different lengths, laid out as for hashMixed. */
export function sha3Mixed(source: usize, offsets: usize, count: u32, target: usize): void {
  sha3Spans(source, offsets, 4, count, target);
}

/** BLAKE2b-256 of messages of different lengths, laid out as for hashMixed. */
export function blake2b256Mixed(source: usize, offsets: usize, count: u32, target: usize): void {
  hashEach(source, offsets, count, target, 32, blake2b256);
}

/** BLAKE2b-224 of messages of different lengths, laid out as for hashMixed. */
export function blake2b224Mixed(source: usize, offsets: usize, count: u32, target: usize): void {
  hashEach(source, offsets, count, target, 28, blake2b224);
}

/** SHA-512 of messages of different lengths, laid out as for hashMixed. */
export function sha512Mixed(source: usize, offsets: usize, count: u32, target: usize): void {
  hashEach(source, offsets, count, target, 64, sha512);
}

function sha512(source: usize, length: usize, target: usize): void {
  begin();
  update(source, length);
  end(target);
}

/** Hashes the messages one at a time. */
function hashEach(
  source: usize,
  offsets: usize,
  count: u32,
  target: usize,
  digestBytes: usize,
  hash: (source: usize, length: usize, target: usize) => void,
): void {
  for (let i: usize = 0; i < <usize>count; i++) {
    const from = load<u32>(offsets + (i << 2));
    hash(source + from, load<u32>(offsets + (i << 2), 4) - from, target + i * digestBytes);
  }
}
