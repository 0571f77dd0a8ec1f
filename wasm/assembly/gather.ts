/**
 * Turns slices of a buffer into consecutive messages. The host copies the buffer in one piece, because a copy from
 * JavaScript for each slice would cost a fifth of its hash.
 */

/** Three u32 for each of up to 4,096 slices: the addresses of its start, its gap and its end. */
export const SLICES: usize = memory.data(49152, 16);
const SLICE_BYTES: u32 = 12;

export function startOf(slice: u32): usize {
  return load<u32>(SLICES + slice * SLICE_BYTES);
}

export function endOf(slice: u32): usize {
  return load<u32>(SLICES + slice * SLICE_BYTES, 8);
}

export function gapOf(slice: u32): usize {
  return load<u32>(SLICES + slice * SLICE_BYTES, 4);
}

/**
 * Moves the slices down to `target` without their gaps, and writes their `offsets`. They are in ascending order, and
 * begin at least `count` bytes after `target` if there is a prefix, so that no move overwrites a later slice.
 * @param prefix the first byte of every message, or -1 for none
 */
export function gather(count: u32, gapBytes: usize, prefix: i32, target: usize, offsets: usize): void {
  let at = target;
  for (let slice: u32 = 0; slice < count; slice++) {
    store<u32>(offsets + (slice << 2), <u32>(at - target));
    if (prefix >= 0) store<u8>(at++, <u8>prefix);
    at = moveDown(at, startOf(slice), gapOf(slice));
    at = moveDown(at, gapOf(slice) + gapBytes, endOf(slice));
  }
  store<u32>(offsets + (count << 2), <u32>(at - target));
}

function moveDown(target: usize, start: usize, end: usize): usize {
  if (end > start) memory.copy(target, start, end - start);
  return target + end - start;
}
