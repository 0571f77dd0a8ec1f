/**
 * Multiplication of a public point by a secret scalar. No branch and no address depends on the scalar: each of its 64
 * digits costs four doublings, a read of the whole table, and one addition. The point formulas have no special cases.
 */
import { add, cache, double, POINT_BYTES, setIdentity } from '../ed25519/point';

/** 0 to 15 times the point, cached. */
const TABLE: usize = memory.data(2560, 16);
const MULTIPLES: u32 = 16;
const MULTIPLE: usize = memory.data(160, 16);

/** Sets the cached point that the following calls of `multiply` use. */
export function setPoint(cached: usize): void {
  setIdentity(MULTIPLE);
  for (let i: u32 = 0; i < MULTIPLES; i++) {
    cache(TABLE + <usize>i * POINT_BYTES, MULTIPLE);
    add(MULTIPLE, cached);
  }
}

/** Writes the point times a scalar of 32 bytes. */
export function multiply(target: usize, scalar: usize): void {
  setIdentity(target);
  for (let digit: i32 = 63; digit >= 0; digit--) {
    for (let i = 0; i < 4; i++) double(target);
    readMultiple((<u32>load<u8>(scalar + <usize>(digit >> 1)) >> ((digit & 1) << 2)) & 15);
    add(target, MULTIPLE);
  }
}

function readMultiple(digit: u32): void {
  memory.fill(MULTIPLE, 0, POINT_BYTES);
  for (let i: u32 = 0; i < MULTIPLES; i++) {
    // All ones for the wanted entry, and zero for the others.
    const mask = (<i64>(i ^ digit) - 1) >> 63;
    const entry = TABLE + <usize>i * POINT_BYTES;
    for (let at: usize = 0; at < POINT_BYTES; at += 8) {
      store<i64>(MULTIPLE + at, load<i64>(MULTIPLE + at) | (load<i64>(entry + at) & mask));
    }
  }
}
