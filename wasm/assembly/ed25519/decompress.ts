/**
 * Decodes points as leniently as ZIP-215 requires: y may be p or more, the sign bit may be set when x is 0, and
 * small-order points are accepted. Two encodings are decoded at once, one in each lane.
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
import * as roots from './roots';

/** The number of encodings that are decompressed at once. */
export const GROUP_MAX: u32 = 2;

/** The square roots of the last decompression, before their signs were set. */
export const LAST_ROOTS: usize = memory.data(80, 16);

const Y: usize = memory.data(80, 16);
const U: usize = memory.data(80, 16);
const V: usize = memory.data(80, 16);
const X: usize = memory.data(80, 16);
const S: usize = memory.data(80, 16);
const T: usize = memory.data(80, 16);
const W: usize = memory.data(80, 16);

/**
 * Decompresses `count` encodings (1 or 2) into cached points, negated because verification subtracts them. `encodings`
 * and `targets` list u32 addresses. Bit i of the result is set if encoding i is a point. Otherwise its target is
 * undefined.
 */
export function decompressNegated(encodings: usize, targets: usize, count: u32): u32 {
  setEquation(load<u32>(encodings), load<u32>(encodings + ((count - 1) << 2)));
  candidateRoot(X, U, V);
  let valid: u32 = 0;
  for (let i: u32 = 0; i < count; i++) {
    if (settle(i, load<u32>(encodings + (i << 2)))) valid |= 1 << i;
  }
  prepareCached();
  for (let i: u32 = 0; i < count; i++) writeCached(load<u32>(targets + (i << 2)), i);
  return valid;
}

/** Like `decompressNegated` for one encoding and a cached root. A wrong root writes nothing and returns false. */
export function decompressWithRoot(encoding: usize, target: usize, slot: u32): bool {
  setEquation(encoding, encoding);
  roots.restore(X, slot);
  if (!settle(0, encoding)) return false;
  prepareCached();
  writeCached(target, 0);
  return true;
}

/** x^2 = U / V = (y^2 - 1) / (d y^2 + 1) */
function setEquation(first: usize, second: usize): void {
  setLane(Y, 0, first);
  setLane(Y, 1, second);
  square(S, Y, 1);
  subtract(U, S, ONE);
  multiply(V, S, D);
  add(V, V, ONE);
}

/** Gives x in one lane the opposite of the encoded sign. Returns false if the encoding is not a point. */
function settle(lane: usize, encoding: usize): bool {
  if (!correctRoot(X, U, V, lane)) return false;
  copyLane(LAST_ROOTS, lane, X, lane);
  const sign = <u32>(load<u8>(encoding, 31) >> 7);
  if (laneParity(X, lane) === sign) {
    subtract(T, ZERO, X);
    copyLane(X, lane, T, lane);
  }
  return true;
}

function prepareCached(): void {
  multiply(T, X, Y);
  multiply(T, T, TWICE_D);
  subtract(S, Y, X);
  add(W, Y, X);
}

function writeCached(target: usize, lane: usize): void {
  copyLane(target, 0, S, lane);
  copyLane(target, 1, W, lane);
  copyLane(target + PAIR_BYTES, 0, T, lane);
  copyLane(target + PAIR_BYTES, 1, TWO, 1);
}
