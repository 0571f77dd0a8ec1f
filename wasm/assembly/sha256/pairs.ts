/** SHA-256 of four trie nodes. Each is 65 bytes: a prefix byte and two 32-byte halves at any addresses. */
import { beginPairs, compressScheduled } from './four';
import { completeSchedule } from './one';

/**
 * The second block holds one message byte and padding. This table has its schedule plus round constants (64 words) for
 * each value of that byte. A lookup takes half as long as computing the schedule, which saves 5 % of a hash.
 */
const SECOND: usize = memory.data(65536, 16);
const SECOND_BYTES: usize = 256;

/** `pairs` lists the u32 addresses of the halves. The digests are left in the four lanes. */
export function hashPairs(prefix: u8, pairs: usize): void {
  beginPairs(prefix, pairs);
  compressLast(last(pairs), last(pairs + 8), last(pairs + 16), last(pairs + 24));
}

/** Compresses the second block of four 65-byte messages, given the address of each last byte. */
export function compressLast(p0: usize, p1: usize, p2: usize, p3: usize): void {
  compressScheduled(second(p0), second(p1), second(p2), second(p3));
}

function last(pair: usize): usize {
  return <usize>load<u32>(pair, 4) + 31;
}

function second(lastByte: usize): usize {
  return SECOND + <usize>load<u8>(lastByte) * SECOND_BYTES;
}

/** Each block is the last byte, a one bit, zeros, and the length of 520 bits. */
function fillSecond(): void {
  for (let last: u32 = 0; last < 256; last++) {
    const words = SECOND + <usize>last * SECOND_BYTES;
    store<u32>(words, (last << 24) | 0x800000);
    store<u32>(words, 520, 60);
    completeSchedule(words);
  }
}

if (ASC_FEATURE_SIMD) fillSecond();
