/**
 * Messages that are slices of one buffer. The host copies the buffer in one piece, because a copy from
 * JavaScript for each slice would cost a fifth of its hash.
 */
import { copyShort } from './copy';

/** Three u32 for each of up to 4,096 slices: the addresses of its start, its end and its gap. */
export const SLICES: usize = memory.data(49152, 16);
export const SLICE_BYTES: u32 = 12;

export function startOf(slice: u32): usize {
  return load<u32>(SLICES + slice * SLICE_BYTES);
}

export function endOf(slice: u32): usize {
  return load<u32>(SLICES + slice * SLICE_BYTES, 4);
}

export function gapOf(slice: u32): usize {
  return load<u32>(SLICES + slice * SLICE_BYTES, 8);
}

/**
 * Turns each slice into its message where it lies: closes its gap, and writes the prefix over the byte before it.
 * @param prefix the first byte of every message, or -1 for none
 */
export function shapeSlices(count: u32, gapBytes: usize, prefix: i32): void {
  for (let slice: u32 = 0; slice < count; slice++) {
    const end = endOf(slice) - gapBytes;
    copyShort(gapOf(slice), gapOf(slice) + gapBytes, end - gapOf(slice));
    store<u32>(SLICES + slice * SLICE_BYTES, <u32>end, 4);
    if (prefix < 0) continue;
    store<u32>(SLICES + slice * SLICE_BYTES, <u32>startOf(slice) - 1);
    store<u8>(startOf(slice), <u8>prefix);
  }
}
