import type { EdwardsPoint } from '@noble/curves/abstract/edwards.js';
import { ed25519, ed25519_hasher } from '@noble/curves/ed25519.js';
import { bytesToNumberLE, concatBytes, numberToBytesLE } from '@noble/curves/utils.js';
import { publicKeyOf } from '../ed25519/ed25519.ts';
import { PUBLIC_KEY_BYTES } from '../ed25519/verify-format.ts';
import { VRF_PROOF_BYTES } from '../ed25519/vrf-kernel.ts';
import { sha512 } from '../hash/hash.ts';

/**
 * ECVRF-EDWARDS25519-SHA512-ELL2 on @noble/curves, the reference for the kernel. Chains were validated with this code,
 * so the kernel must give the same result for every input.
 */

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

export function vrfOutput(proof: Uint8Array): Uint8Array | null {
  const decoded = decodeProof(proof);
  return decoded === null ? null : outputOf(decoded.gamma);
}

/** Builds a dishonest proof from any encoded key, secret scalar and nonce, and a point that is added to gamma. */
export function craftedProof(
  key: { bytes: Uint8Array; secret: bigint },
  alpha: Uint8Array,
  nonce: bigint,
  added: EdwardsPoint,
): Uint8Array {
  const h = mapToCurve(key.bytes, alpha);
  const gamma = h.multiplyUnsafe(key.secret).add(added);
  const c = challengeOf(key.bytes, [h, gamma, BASE.multiplyUnsafe(nonce), h.multiplyUnsafe(nonce)]);
  const s = Fn.create(nonce + c * key.secret);
  return concatBytes(gamma.toBytes(), numberToBytesLE(c, CHALLENGE_BYTES), numberToBytesLE(s, SCALAR_BYTES));
}

/** The key is part of the mapped input, so that no two keys share a point. */
export function mapToCurve(publicKey: Uint8Array, alpha: Uint8Array): EdwardsPoint {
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
