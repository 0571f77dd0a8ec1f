/**
 * ECVRF-EDWARDS25519-SHA512-ELL2 (RFC 9381). The host writes VRF_KEY, calls `vrfBeginInput`, and passes the input to
 * `vrfAddInput` in any number of parts. It then calls `vrfVerify` or `vrfProve`.
 */
import { decompressNegated } from '../ed25519/decompress';
import { encodeTwo, isCanonical } from '../ed25519/encoding';
import { cache, copyPoint, double, isSmallOrder, setIdentity, subtract } from '../ed25519/point';
import { addProduct, clearSum, isBelowOrder, reduce, setScalar128, split } from '../ed25519/scalar';
import * as straus from '../ed25519/straus';
import * as sha512 from '../sha512';
import * as map from './map-to-curve';
import * as secret from './secret-multiply';

export const VRF_KEY: usize = memory.data(32, 16);
/** Only for `vrfProve`. */
export const VRF_SEED: usize = memory.data(32, 16);
/** Gamma (32 bytes), the challenge c (16) and s (32). */
export const VRF_PROOF: usize = memory.data(80, 16);
export const VRF_OUTPUT: usize = memory.data(64, 16);
const C_OFFSET: usize = 32;
const S_OFFSET: usize = 48;

/** The suite identifier and a domain separator precede each hashed message. A zero follows it. */
const CHALLENGE_PREFIX: usize = memory.data<u8>([4, 2]);
const OUTPUT_PREFIX: usize = memory.data<u8>([4, 3]);
const SUFFIX: usize = memory.data<u8>([0]);

/** Points: the mapped input, gamma, and the commitments. */
const H: usize = memory.data(160, 16);
const GAMMA: usize = memory.data(160, 16);
const U: usize = memory.data(160, 16);
const V: usize = memory.data(160, 16);
/** Cached points. */
const CACHED_H: usize = memory.data(160, 16);
const MINUS_KEY: usize = memory.data(160, 16);
const MINUS_GAMMA: usize = memory.data(160, 16);
/** Encoded points. */
const H_BYTES: usize = memory.data(32, 16);
const U_BYTES: usize = memory.data(32, 16);
const V_BYTES: usize = memory.data(32, 16);
const CLEARED_GAMMA_BYTES: usize = memory.data(32, 16);

/** Scalars, each followed by zeros. */
const C: usize = memory.data(48, 16);
const S: usize = memory.data(48, 16);
const S_LOW: usize = memory.data(48, 16);
const S_HIGH: usize = memory.data(48, 16);
const NONCE: usize = memory.data(48, 16);
const SUM: usize = memory.data(96, 16);
/** The hash of the seed: the secret scalar, and the key from which nonces are derived. */
const EXPANDED_SEED: usize = memory.data(64, 16);
const DIGEST: usize = memory.data(64, 16);
/** The addresses of two encodings and of their targets, u32 each. */
const POINTERS: usize = memory.data(16, 16);

/** The key is part of the mapped input, so that no two keys share a point. */
export function vrfBeginInput(): void {
  map.begin();
  sha512.update(VRF_KEY, 32);
}

export function vrfAddInput(bytes: usize, length: usize): void {
  sha512.update(bytes, length);
}

/** True if VRF_PROOF is valid for the key and the input. VRF_OUTPUT then holds the output. */
export function vrfVerify(): bool {
  if (!decode(VRF_KEY)) return false;
  setIdentity(U);
  subtract(U, MINUS_KEY);
  if (isSmallOrder(U)) return false;
  map.finish(H);
  cache(CACHED_H, H);
  setScalar128(C, VRF_PROOF + C_OFFSET);
  memory.copy(S, VRF_PROOF + S_OFFSET, 32);

  // U = s B - c KEY. With s in two halves, the sum needs half of the doublings.
  split(S_LOW, S_HIGH, S);
  straus.begin();
  straus.addBase(S_LOW);
  straus.addHighBase(S_HIGH);
  straus.addTerm(MINUS_KEY, C);
  straus.finish();
  copyPoint(U, straus.SUM);

  // V = s H - c GAMMA
  straus.begin();
  straus.addTerm(CACHED_H, S);
  straus.addTerm(MINUS_GAMMA, C);
  straus.finish();

  encodeTwo(U_BYTES, U, V_BYTES, straus.SUM);
  setClearedGamma();
  encodeTwo(H_BYTES, H, CLEARED_GAMMA_BYTES, GAMMA);
  hashChallenge();
  if (memory.compare(DIGEST, C, 16) !== 0) return false;
  hashOutput();
  return true;
}

/** Writes the output of VRF_PROOF without verifying it. Needs no key or input. False for a malformed proof. */
export function vrfOutput(): bool {
  if (!decode(VRF_PROOF)) return false;
  setClearedGamma();
  encodeTwo(CLEARED_GAMMA_BYTES, GAMMA, CLEARED_GAMMA_BYTES, GAMMA);
  hashOutput();
  return true;
}

/** Writes VRF_PROOF. No branch and no address depends on the seed. VRF_KEY must be the seed's public key. */
export function vrfProve(): void {
  map.finish(H);
  cache(CACHED_H, H);
  expandSeed();
  secret.setPoint(CACHED_H);
  secret.multiply(GAMMA, EXPANDED_SEED);
  encodeTwo(H_BYTES, H, VRF_PROOF, GAMMA);

  clearSum(SUM);
  sha512.begin();
  sha512.update(EXPANDED_SEED + 32, 32);
  sha512.update(H_BYTES, 32);
  sha512.end(SUM);
  reduce(NONCE, SUM);

  secret.multiply(V, NONCE);
  secret.setPoint(straus.BASE_TABLE);
  secret.multiply(U, NONCE);
  encodeTwo(U_BYTES, U, V_BYTES, V);
  hashChallenge();
  memory.copy(VRF_PROOF + C_OFFSET, DIGEST, 16);

  // s = nonce + c secret. The sum is below 2^384, so `addProduct` never enters its loop for further carries.
  clearSum(SUM);
  memory.copy(SUM, NONCE, 32);
  addProduct(SUM, EXPANDED_SEED, 8, DIGEST, 4);
  reduce(S, SUM);
  memory.copy(VRF_PROOF + S_OFFSET, S, 32);
}

/** Derives the secret scalar as Ed25519 does (RFC 8032, 5.1.5). */
function expandSeed(): void {
  sha512.begin();
  sha512.update(VRF_SEED, 32);
  sha512.end(EXPANDED_SEED);
  store<u8>(EXPANDED_SEED, load<u8>(EXPANDED_SEED) & 0xf8);
  store<u8>(EXPANDED_SEED, (load<u8>(EXPANDED_SEED, 31) & 0x7f) | 0x40, 31);
}

/** Sets MINUS_KEY and MINUS_GAMMA. False unless both are canonically encoded points and s is below the group order. */
function decode(key: usize): bool {
  if (!isBelowOrder(VRF_PROOF + S_OFFSET) || !isCanonical(key) || !isCanonical(VRF_PROOF)) return false;
  store<u32>(POINTERS, <u32>key);
  store<u32>(POINTERS, <u32>VRF_PROOF, 4);
  store<u32>(POINTERS, <u32>MINUS_KEY, 8);
  store<u32>(POINTERS, <u32>MINUS_GAMMA, 12);
  return decompressNegated(POINTERS, POINTERS + 8, 2) === 3;
}

/** Sets GAMMA to 8 times the proof's point, which removes any small-order component. */
function setClearedGamma(): void {
  setIdentity(GAMMA);
  subtract(GAMMA, MINUS_GAMMA);
  double(GAMMA);
  double(GAMMA);
  double(GAMMA);
}

/** The first 16 bytes of DIGEST are the challenge. */
function hashChallenge(): void {
  sha512.begin();
  sha512.update(CHALLENGE_PREFIX, 2);
  sha512.update(VRF_KEY, 32);
  sha512.update(H_BYTES, 32);
  sha512.update(VRF_PROOF, 32);
  sha512.update(U_BYTES, 32);
  sha512.update(V_BYTES, 32);
  sha512.update(SUFFIX, 1);
  sha512.end(DIGEST);
}

function hashOutput(): void {
  sha512.begin();
  sha512.update(OUTPUT_PREFIX, 2);
  sha512.update(CLEARED_GAMMA_BYTES, 32);
  sha512.update(SUFFIX, 1);
  sha512.end(VRF_OUTPUT);
}
