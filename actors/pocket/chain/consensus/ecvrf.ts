import type { EdwardsPoint } from '@noble/curves/abstract/edwards.js';
import { ed25519, ed25519_hasher } from '@noble/curves/ed25519.js';
import { bytesToNumberLE, concatBytes, numberToBytesLE } from '@noble/curves/utils.js';
import { publicKeyOf } from '../../../../wasm/ed25519/ed25519.ts';
import { sha512 } from '../../../../wasm/hash/hash.ts';
import { PUBLIC_KEY_BYTES } from '../encoding/sizes.ts';

/**
 * The verifiable random function ECVRF-EDWARDS25519-SHA512-ELL2 of RFC 9381. Each key and input have one 64-byte
 * output. Only the holder of the seed can compute it, and anyone with the public key can verify it.
 *
 * Of the two suites for this curve, ELL2 maps every input to the curve in a fixed number of steps, whereas TAI retries
 * until it succeeds. It uses the RFC 9380 map, which the curve library provides and tests.
 *
 * The output is unique even for a maliciously chosen key: points must be canonically encoded, s must be below the group
 * order, and keys of small order are rejected. Proofs are not unique. The holder of the seed can create others with the
 * same output, by using another nonce or adding a point of small order to gamma. Always compare outputs, never proofs.
 */

export const VRF_PROOF_BYTES = 80;
export const VRF_OUTPUT_BYTES = 64;

/** The suite identifier, which is included in every hash. */
const SUITE = 0x04;
/** The domain of the map to the curve: the RFC's prefix, the name of the map, and the suite. */
const MAP_DOMAIN = 'ECVRF_edwards25519_XMD:SHA-512_ELL2_NU_\x04';
/** Domain separation prefixes for each hash. Every hash input ends with BACK. */
const CHALLENGE_FRONT = Uint8Array.of(SUITE, 2);
const OUTPUT_FRONT = Uint8Array.of(SUITE, 3);
const BACK = Uint8Array.of(0);
/** A challenge is half as long as a scalar: enough for 128 bits of security, and a shorter proof. */
const CHALLENGE_BYTES = 16;
const SCALAR_BYTES = 32;

const { BASE, Fn } = ed25519.Point;

interface Proof {
  /** The point that is hashed to give the output. */
  gamma: EdwardsPoint;
  c: bigint;
  s: bigint;
}

/**
 * Computes the deterministic 80-byte proof, which contains the output (see vrfOutput).
 *
 * The seed is the validator's Ed25519 seed, and signatures and proofs derive their nonces from the same half of its
 * hash. A signature over the exact 32 bytes that the input maps to would reuse the proof's nonce and reveal the key. No
 * such signature exists, because these keys sign only protobuf messages that contain a domain or type and are longer
 * than 32 bytes (consensus messages, stream certificates, transactions). Never sign a bare hash or point with them.
 * @param seed 32 bytes
 * @param alpha the input, of any length
 * @throws CodedError SEED_INVALID
 */
export function vrfProve(seed: Uint8Array, alpha: Uint8Array): Uint8Array {
  const publicKey = publicKeyOf(seed);
  const { scalar, prefix } = ed25519.utils.getExtendedPublicKey(seed);
  const h = mapToCurve(publicKey, alpha);
  const gamma = h.multiply(scalar);
  const nonce = Fn.create(bytesToNumberLE(sha512(concatBytes(prefix, h.toBytes()))));
  const c = challengeOf(publicKey, [h, gamma, BASE.multiply(nonce), h.multiply(nonce)]);
  const s = Fn.add(nonce, Fn.mul(c, scalar));
  return concatBytes(gamma.toBytes(), numberToBytesLE(c, CHALLENGE_BYTES), numberToBytesLE(s, SCALAR_BYTES));
}

/**
 * Returns the 64-byte output if `proof` is valid for this key and input. Otherwise returns null, even for a malformed
 * key or proof.
 */
export function vrfVerify(publicKey: Uint8Array, alpha: Uint8Array, proof: Uint8Array): Uint8Array | null {
  const key = decodePoint(publicKey);
  const decoded = decodeProof(proof);
  if (key === null || key.isSmallOrder() || decoded === null) return null;
  const { gamma, c, s } = decoded;
  const h = mapToCurve(publicKey, alpha);
  // All values here are public, so variable-time arithmetic is safe.
  const u = BASE.multiplyUnsafe(s).subtract(key.multiplyUnsafe(c));
  const v = h.multiplyUnsafe(s).subtract(gamma.multiplyUnsafe(c));
  return challengeOf(publicKey, [h, gamma, u, v]) === c ? outputOf(gamma) : null;
}

/**
 * Extracts the output without verifying the proof. Use it only on proofs that were created here or already verified.
 * Returns null for a malformed proof.
 */
export function vrfOutput(proof: Uint8Array): Uint8Array | null {
  const decoded = decodeProof(proof);
  return decoded === null ? null : outputOf(decoded.gamma);
}

/** The key is part of the mapped input, so that no two keys share a point. */
function mapToCurve(publicKey: Uint8Array, alpha: Uint8Array): EdwardsPoint {
  return ed25519_hasher.encodeToCurve(concatBytes(publicKey, alpha), { DST: MAP_DOMAIN }) as EdwardsPoint;
}

function challengeOf(publicKey: Uint8Array, points: readonly EdwardsPoint[]): bigint {
  const encoded = points.map((point) => point.toBytes());
  const digest = sha512(concatBytes(CHALLENGE_FRONT, publicKey, ...encoded, BACK));
  return bytesToNumberLE(digest.subarray(0, CHALLENGE_BYTES));
}

/** Multiplies by the cofactor first, which removes any small-order component. */
function outputOf(gamma: EdwardsPoint): Uint8Array {
  return sha512(concatBytes(OUTPUT_FRONT, gamma.clearCofactor().toBytes(), BACK));
}

function decodeProof(proof: Uint8Array): Proof | null {
  if (proof.length !== VRF_PROOF_BYTES) return null;
  const gamma = decodePoint(proof.subarray(0, PUBLIC_KEY_BYTES));
  const c = bytesToNumberLE(proof.subarray(PUBLIC_KEY_BYTES, PUBLIC_KEY_BYTES + CHALLENGE_BYTES));
  const s = bytesToNumberLE(proof.subarray(PUBLIC_KEY_BYTES + CHALLENGE_BYTES));
  return gamma !== null && s < Fn.ORDER ? { gamma, c, s } : null;
}

/**
 * Decodes as in RFC 8032: y must be below the field order, and x = 0 must have no sign. This is stricter than signature
 * verification.
 */
function decodePoint(bytes: Uint8Array): EdwardsPoint | null {
  if (bytes.length !== PUBLIC_KEY_BYTES) return null;
  try {
    return ed25519.Point.fromBytes(bytes, false);
  } catch {
    return null;
  }
}
