import { createHash } from 'node:crypto';
import { ed25519 } from '@noble/curves/ed25519.js';
import { bytesToNumberLE, numberToBytesLE } from '@noble/curves/utils.js';
import { join } from '#actors/byron/chain/cbor-writer.ts';
import { ED25519_BYTES } from '#actors/byron/chain/hashes.ts';
import { publicKeyOf, sign } from '#wasm/ed25519/ed25519.ts';

const { BASE, Fn: scalars } = ed25519.Point;

export interface SigningKey {
  /** The public key, with its chain code. */
  readonly delegate: Uint8Array;
  sign(message: Uint8Array): Uint8Array;
}

/** An ordinary Ed25519 key. */
export function keyFromSeed(seed: Uint8Array, chainCode: Uint8Array): SigningKey {
  return { delegate: join(publicKeyOf(seed), chainCode), sign: (message) => sign(seed, message) };
}

/**
 * A BIP32-Ed25519 key. Its secret is already expanded to a scalar and a nonce prefix, and has no seed that
 * `node:crypto` could import. Signing is RFC 8032 without the expansion. Returns undefined if the scalar is zero.
 */
export function keyFromExtended(secret: Uint8Array, chainCode: Uint8Array): SigningKey | undefined {
  const scalar = scalars.create(bytesToNumberLE(secret.subarray(0, ED25519_BYTES)));
  if (scalar === 0n) return undefined;
  const prefix = secret.subarray(ED25519_BYTES);
  // Always derived: signing under a wrong public key would reveal the scalar.
  const publicKey = BASE.multiply(scalar).toBytes();
  return {
    delegate: join(publicKey, chainCode),
    sign(message) {
      const nonce = hashToScalar(prefix, message);
      const commitment = BASE.multiply(nonce).toBytes();
      const response = scalars.create(nonce + hashToScalar(commitment, publicKey, message) * scalar);
      return join(commitment, numberToBytesLE(response, ED25519_BYTES));
    },
  };
}

function hashToScalar(...parts: readonly Uint8Array[]): bigint {
  const hash = createHash('sha512');
  for (const part of parts) hash.update(part);
  return scalars.create(bytesToNumberLE(hash.digest()));
}
