/**
 * The encoding edwards25519_XMD:SHA-512_ELL2_NU_ of RFC 9380, with the domain that RFC 9381 gives it. The input is
 * public, so this code may branch on it.
 */
import {
  add,
  copyLane,
  laneIsZero,
  laneParity,
  multiply,
  ONE,
  PAIR_BYTES,
  setBoth,
  square,
  subtract,
  ZERO,
} from '../ed25519/field';
import { double, setIdentity } from '../ed25519/point';
import { candidateRoot, correctRoot } from '../ed25519/powers';
import * as sha512 from '../sha512';

/** "ECVRF_edwards25519_XMD:SHA-512_ELL2_NU_", the suite identifier, and the length of both. */
const DOMAIN: usize = memory.data<u8>([
  69, 67, 86, 82, 70, 95, 101, 100, 119, 97, 114, 100, 115, 50, 53, 53, 49, 57, 95, 88, 77, 68, 58, 83, 72, 65, 45, 53,
  49, 50, 95, 69, 76, 76, 50, 95, 78, 85, 95, 4, 40,
]);
const DOMAIN_BYTES: usize = 41;
/** One block of zeros, which precedes the input. */
const PADDING: usize = memory.data(128, 16);
/** The length of the expanded input (48, in two bytes) and the counter of the first hash. */
const FIRST_SUFFIX: usize = memory.data<u8>([0, 48, 0]);
const SECOND_SUFFIX: usize = memory.data<u8>([1]);

const J_BYTES: usize = memory.data<u64>([486662, 0, 0, 0]);
const TWO_TO_192_BYTES: usize = memory.data<u64>([0, 0, 0, 1]);
/** 2^((p + 3) / 8) */
const ROOT_FACTOR_BYTES: usize = memory.data<u64>([
  0xc4ee1b274a0ea0b1, 0x2f431806ad2fe478, 0x2b4d00993dfbd7a7, 0x2b8324804fc1df0b,
]);
/** The even square root of -486664. */
const EDWARDS_FACTOR_BYTES: usize = memory.data<u64>([
  0xcc6e04aaff457e06, 0xc5a1d3d14b7d1a82, 0xd27b08dc03fc4f7e, 0x0f26edf460a006bb,
]);

const DIGEST: usize = memory.data(64, 16);
/** 24 bytes of a number, followed by zeros. */
const HALF: usize = memory.data(32, 16);

/** Field elements. Both lanes hold the same value. */
const R: usize = memory.data(80, 16);
/** The point (XN / XD, Y) of the Montgomery curve, where Y^2 = GN / GD. */
const XN: usize = memory.data(80, 16);
const XD: usize = memory.data(80, 16);
const Y: usize = memory.data(80, 16);
const GN: usize = memory.data(80, 16);
const GD: usize = memory.data(80, 16);
const S: usize = memory.data(80, 16);
const T: usize = memory.data(80, 16);
const W: usize = memory.data(80, 16);

/** Starts the hash of the input. The caller passes the input to `sha512.update`, then calls `finish`. */
export function begin(): void {
  sha512.begin();
  sha512.update(PADDING, 128);
}

/** Writes the point of the prime-order subgroup to which the input maps. */
export function finish(point: usize): void {
  hashToField();
  mapToMontgomery();
  mapToEdwards(point);
  double(point);
  double(point);
  double(point);
}

/** Sets R to 48 bytes of expand_message_xmd, as a big-endian number. */
function hashToField(): void {
  sha512.update(FIRST_SUFFIX, 3);
  sha512.update(DOMAIN, DOMAIN_BYTES);
  sha512.end(DIGEST);
  sha512.begin();
  sha512.update(DIGEST, 64);
  sha512.update(SECOND_SUFFIX, 1);
  sha512.update(DOMAIN, DOMAIN_BYTES);
  sha512.end(DIGEST);
  setBigEndian192(R, DIGEST);
  setBoth(T, TWO_TO_192_BYTES);
  multiply(R, R, T);
  setBigEndian192(T, DIGEST + 24);
  add(R, R, T);
}

function setBigEndian192(pair: usize, bytes: usize): void {
  for (let i: usize = 0; i < 24; i += 8) store<u64>(HALF + i, bswap<u64>(load<u64>(bytes + 16 - i)));
  setBoth(pair, HALF);
}

/** Elligator 2: x is -J / (1 + 2 R^2) if that is on the curve y^2 = x^3 + J x^2 + x, else 2 R^2 times that. */
function mapToMontgomery(): void {
  square(T, R, 1);
  add(T, T, T);
  add(XD, T, ONE);
  setBoth(W, J_BYTES);
  subtract(XN, ZERO, W);
  square(S, XD, 1);
  multiply(GD, S, XD);
  multiply(GN, T, W);
  multiply(GN, GN, XN);
  add(GN, GN, S);
  multiply(GN, GN, XN);
  candidateRoot(Y, GN, GD);
  const isFirst = correctRoot(Y, GN, GD, 0);
  if (!isFirst) {
    multiply(XN, XN, T);
    multiply(GN, GN, T);
    setBoth(W, ROOT_FACTOR_BYTES);
    multiply(Y, Y, W);
    multiply(Y, Y, R);
    correctRoot(Y, GN, GD, 0);
  }
  copyLane(Y, 1, Y, 0);
  if (laneParity(Y, 0) !== <u32>isFirst) subtract(Y, ZERO, Y);
}

/** The birational map (x, y) -> (sqrt(-486664) x / y, (x - 1) / (x + 1)). Its exceptions map to the identity. */
function mapToEdwards(point: usize): void {
  // The result is (S / T, GN / GD).
  setBoth(S, EDWARDS_FACTOR_BYTES);
  multiply(S, S, XN);
  multiply(T, XD, Y);
  subtract(GN, XN, XD);
  add(GD, XN, XD);
  // (X | Y) = (S | T) (GD | GN), and (T | Z) = (S | T) (GN | GD).
  copyLane(S, 1, T, 1);
  copyLane(W, 0, GD, 0);
  copyLane(W, 1, GN, 1);
  multiply(point, S, W);
  copyLane(GN, 1, GD, 1);
  multiply(point + PAIR_BYTES, S, GN);
  if (laneIsZero(point + PAIR_BYTES, 1)) setIdentity(point);
}
