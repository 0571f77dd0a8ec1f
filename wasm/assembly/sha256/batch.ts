/** SHA-256 of many messages: four at a time with SIMD, and otherwise one at a time. */
import { copyShort } from '../copy';
import { BLOCK_BYTES, DIGEST_BYTES, tailBytes, writeTail } from './constants';
import { begin, beginLane, compressFour, compressPadding64, endFour, endLane } from './four';
import { hashOne } from './one';
import { compressLast } from './pairs';

/** The padded tails of four messages, one or two blocks each. */
const TAILS: usize = memory.data(512, 16);
const TAIL_BYTES: usize = 128;

/** Hashes `count` messages of `length` bytes each, `stride` bytes apart, into consecutive digests. */
export function hashEqual(source: usize, count: u32, length: usize, stride: usize, target: usize): void {
  let left = count;
  if (ASC_FEATURE_SIMD && left > 1) {
    // All messages have the same padding.
    const rest = length % BLOCK_BYTES;
    for (let lane: usize = 0; lane < 4; lane++) writeTail(TAILS + lane * TAIL_BYTES, source, rest, length);
    // Four lanes cost the same for two messages as for four, and less than hashing two singly.
    for (; left > 1; left -= min<u32>(left, 4)) {
      hashUpToFour(source, min<u32>(left, 4), length, stride, target);
      source += stride * 4;
      target += DIGEST_BYTES * 4;
    }
  }
  for (; left > 0; left--) {
    hashOne(source, length, target);
    source += stride;
    target += DIGEST_BYTES;
  }
}

/** Unused lanes repeat the last message. The tails are already padded. */
function hashUpToFour(source: usize, count: u32, length: usize, stride: usize, target: usize): void {
  let p0 = source;
  let p1 = source + stride;
  let p2 = source + stride * min<u32>(2, count - 1);
  let p3 = source + stride * (count - 1);
  begin();
  let rest = length;
  for (; rest >= BLOCK_BYTES; rest -= BLOCK_BYTES) {
    compressFour(p0, p1, p2, p3);
    p0 += BLOCK_BYTES;
    p1 += BLOCK_BYTES;
    p2 += BLOCK_BYTES;
    p3 += BLOCK_BYTES;
  }
  if (length === BLOCK_BYTES) {
    compressPadding64();
  } else if (length === BLOCK_BYTES + 1) {
    compressLast(p0, p1, p2, p3);
  } else {
    copyShort(TAILS, p0, rest);
    copyShort(TAILS + TAIL_BYTES, p1, rest);
    copyShort(TAILS + TAIL_BYTES * 2, p2, rest);
    copyShort(TAILS + TAIL_BYTES * 3, p3, rest);
    compressTails(0);
    if (tailBytes(rest) > BLOCK_BYTES) compressTails(BLOCK_BYTES);
  }
  if (count === 4) endFour(target);
  else for (let lane: u32 = 0; lane < count; lane++) endLane(lane, target + <usize>lane * DIGEST_BYTES);
}

function compressTails(offset: usize): void {
  const tails = TAILS + offset;
  compressFour(tails, tails + TAIL_BYTES, tails + TAIL_BYTES * 2, tails + TAIL_BYTES * 3);
}

/** For each lane: its position, the blocks left in its body or tail, and the index of its message. */
const LANE_AT: usize = memory.data(16, 16);
const LANE_BLOCKS: usize = memory.data(16, 16);
const LANE_MESSAGE: usize = memory.data(16, 16);
/** For each lane: 1 while it is in the tail of its message. */
const LANE_IN_TAIL: usize = memory.data(16, 16);
/** The block count of an idle lane. */
const NEVER: u32 = 0xffffffff;

/**
 * Hashes `count` concatenated messages into consecutive digests. Message i spans offsets[i] to offsets[i + 1] (u32,
 * relative to `source`). A lane that finishes takes the next message, so different lengths leave no lane waiting.
 */
export function hashMixed(source: usize, offsets: usize, count: u32, target: usize): void {
  hashSpans(source, offsets, 4, count, target);
}

/** Like `hashMixed`, for messages that lie anywhere. The start and end of message i are at `spans + i * spanBytes`. */
export function hashSpans(source: usize, spans: usize, spanBytes: u32, count: u32, target: usize): void {
  if (!ASC_FEATURE_SIMD || count === 1) {
    for (let i: u32 = 0; i < count; i++) {
      const from = load<u32>(spans + i * spanBytes);
      hashOne(source + from, load<u32>(spans + i * spanBytes, 4) - from, target + <usize>i * DIGEST_BYTES);
    }
    return;
  }
  let next: u32 = 0;
  for (let lane: usize = 0; lane < 16; lane += 4) {
    if (next < count) begins(lane, next++, source, spans, spanBytes);
    else rests(lane);
  }
  for (let left = count; left > 0;) {
    compressUntilNext();
    for (let lane: usize = 0; lane < 16; lane += 4) {
      if (load<u32>(LANE_BLOCKS + lane) !== 0) continue;
      if (load<u32>(LANE_IN_TAIL + lane) === 0) {
        entersTail(lane, spans, spanBytes);
        continue;
      }
      endLane(lane >> 2, target + <usize>load<u32>(LANE_MESSAGE + lane) * DIGEST_BYTES);
      left--;
      if (next < count) begins(lane, next++, source, spans, spanBytes);
      else rests(lane);
    }
  }
}

/** Compresses blocks until some lane reaches the end of its body or tail. */
function compressUntilNext(): void {
  let nearest: usize = 0;
  for (let lane: usize = 4; lane < 16; lane += 4) {
    if (load<u32>(LANE_BLOCKS + lane) < load<u32>(LANE_BLOCKS + nearest)) nearest = lane;
  }
  const blocks = load<u32>(LANE_BLOCKS + nearest);
  let p0 = positionOf(0, nearest);
  let p1 = positionOf(4, nearest);
  let p2 = positionOf(8, nearest);
  let p3 = positionOf(12, nearest);
  for (let i: u32 = 0; i < blocks; i++) {
    compressFour(p0, p1, p2, p3);
    p0 += BLOCK_BYTES;
    p1 += BLOCK_BYTES;
    p2 += BLOCK_BYTES;
    p3 += BLOCK_BYTES;
  }
  const bytes = blocks * <u32>BLOCK_BYTES;
  for (let lane: usize = 0; lane < 16; lane += 4) {
    if (load<u32>(LANE_BLOCKS + lane) === NEVER) continue;
    store<u32>(LANE_AT + lane, load<u32>(LANE_AT + lane) + bytes);
    store<u32>(LANE_BLOCKS + lane, load<u32>(LANE_BLOCKS + lane) - blocks);
  }
}

function begins(lane: usize, message: u32, source: usize, spans: usize, spanBytes: u32): void {
  const from = load<u32>(spans + message * spanBytes);
  const length = load<u32>(spans + message * spanBytes, 4) - from;
  beginLane(lane >> 2);
  store<u32>(LANE_MESSAGE + lane, message);
  store<u32>(LANE_AT + lane, <u32>source + from);
  store<u32>(LANE_BLOCKS + lane, length / <u32>BLOCK_BYTES);
  store<u32>(LANE_IN_TAIL + lane, 0);
  if (length < <u32>BLOCK_BYTES) entersTail(lane, spans, spanBytes);
}

function entersTail(lane: usize, spans: usize, spanBytes: u32): void {
  const span = spans + load<u32>(LANE_MESSAGE + lane) * spanBytes;
  const length = load<u32>(span, 4) - load<u32>(span);
  const rest = length % <u32>BLOCK_BYTES;
  const tail = TAILS + (lane >> 2) * TAIL_BYTES;
  writeTail(tail, load<u32>(LANE_AT + lane), rest, length);
  store<u32>(LANE_AT + lane, <u32>tail);
  store<u32>(LANE_BLOCKS + lane, <u32>(tailBytes(rest) / BLOCK_BYTES));
  store<u32>(LANE_IN_TAIL + lane, 1);
}

function rests(lane: usize): void {
  store<u32>(LANE_BLOCKS + lane, NEVER);
}

/** An idle lane repeats a busy one, and its result is ignored. */
function positionOf(lane: usize, busy: usize): usize {
  return load<u32>(LANE_AT + (load<u32>(LANE_BLOCKS + lane) === NEVER ? busy : lane));
}
