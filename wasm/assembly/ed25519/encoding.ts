/** The point encoding of RFC 8032. */
import {
  copyLane,
  laneIsZero,
  laneParity,
  multiply,
  ONE,
  PAIR_BYTES,
  setBoth,
  square,
  subtract,
  writeLane,
} from './field';
import { invert } from './powers';

const INVERSES: usize = memory.data(80, 16);
const AFFINE: usize = memory.data(80, 16);
const REDUCED: usize = memory.data(32, 16);

/** Writes the 32 bytes of two points, which share one inversion. Runs in constant time. */
export function encodeTwo(firstTarget: usize, first: usize, secondTarget: usize, second: usize): void {
  copyLane(INVERSES, 0, first + PAIR_BYTES, 1);
  copyLane(INVERSES, 1, second + PAIR_BYTES, 1);
  invert(INVERSES, INVERSES);
  encode(firstTarget, first, 0);
  encode(secondTarget, second, 1);
}

function encode(target: usize, point: usize, lane: usize): void {
  copyLane(AFFINE, 0, INVERSES, lane);
  copyLane(AFFINE, 1, INVERSES, lane);
  multiply(AFFINE, AFFINE, point);
  writeLane(target, AFFINE, 1);
  store<u8>(target, load<u8>(target, 31) | <u8>(laneParity(AFFINE, 0) << 7), 31);
}

/** False for the encodings that only ZIP-215 allows: y is p or more, or the sign bit is set although x is 0. */
export function isCanonical(encoding: usize): bool {
  const sign = load<u8>(encoding, 31) & 0x80;
  setBoth(AFFINE, encoding);
  writeLane(REDUCED, AFFINE, 0);
  store<u8>(REDUCED, load<u8>(REDUCED, 31) | sign, 31);
  if (memory.compare(REDUCED, encoding, 32) !== 0) return false;
  // x is 0 exactly if y^2 is 1.
  square(AFFINE, AFFINE, 1);
  subtract(AFFINE, AFFINE, ONE);
  return sign === 0 || !laneIsZero(AFFINE, 0);
}
