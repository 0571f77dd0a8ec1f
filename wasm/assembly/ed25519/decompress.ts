/**
 * From 32 bytes to a point, with the leniency of ZIP-215: y may be p or more, the sign bit may be set where x is 0, and
 * points of small order are points. Two encodings go together, one in each lane.
 */
import {
  add,
  copyLane,
  D,
  laneParity,
  multiply,
  ONE,
  PAIR_BYTES,
  setLane,
  square,
  subtract,
  TWICE_D,
  TWO,
  ZERO,
} from './field';
import { candidateRoot, correctRoot } from './powers';

/** Encodings that are decompressed together. */
export const GROUP_MAX: u32 = 2;

const Y: usize = memory.data(80, 16);
const U: usize = memory.data(80, 16);
const V: usize = memory.data(80, 16);
const X: usize = memory.data(80, 16);
const S: usize = memory.data(80, 16);
const T: usize = memory.data(80, 16);
const W: usize = memory.data(80, 16);

/**
 * Decompresses `count` encodings (1 or 2) at the addresses listed (u32 each) into cached points at the addresses
 * listed, negated: verification subtracts all of them. Bit i of the result tells that encoding i is a point; where it is
 * not, what is written means nothing.
 */
export function decompressNegated(encodings: usize, targets: usize, count: u32): u32 {
  setLane(Y, 0, load<u32>(encodings));
  setLane(Y, 1, load<u32>(encodings + ((count - 1) << 2)));
  // x^2 = (y^2 - 1) / (d y^2 + 1)
  square(S, Y, 1);
  subtract(U, S, ONE);
  multiply(V, S, D);
  add(V, V, ONE);
  candidateRoot(X, U, V);
  let valid: u32 = 0;
  for (let i: u32 = 0; i < count; i++) {
    const sign = <u32>(load<u8>(load<u32>(encodings + (i << 2)), 31) >> 7);
    if (settle(i, sign)) valid |= 1 << i;
  }
  writeCached(targets, count);
  return valid;
}

/** Gives x in one lane the sign opposite to the encoded one; false if the encoding is no point. */
function settle(lane: usize, sign: u32): bool {
  if (!correctRoot(X, U, V, lane)) return false;
  if (laneParity(X, lane) === sign) {
    subtract(T, ZERO, X);
    copyLane(X, lane, T, lane);
  }
  return true;
}

function writeCached(targets: usize, count: u32): void {
  multiply(T, X, Y);
  multiply(T, T, TWICE_D);
  subtract(S, Y, X);
  add(W, Y, X);
  for (let i: u32 = 0; i < count; i++) {
    const target = <usize>load<u32>(targets + (i << 2));
    copyLane(target, 0, S, i);
    copyLane(target, 1, W, i);
    copyLane(target + PAIR_BYTES, 0, T, i);
    copyLane(target + PAIR_BYTES, 1, TWO, 1);
  }
}
