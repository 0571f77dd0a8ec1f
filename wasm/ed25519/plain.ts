import { createPublicKey, type KeyObject, verify } from 'node:crypto';
import { LruMap } from '../lru.ts';
import { PUBLIC_KEY_BYTES, SIGNATURE_BYTES, type SignedMessage } from './verify-format.ts';

/** Parsing a key takes as long as verifying a signature. */
const KEYS_MAX = 1_024;

const keys = new LruMap<string, KeyObject>(KEYS_MAX);

/**
 * True if a signature satisfies the cofactorless equation, the rule of networks that verify signatures one by one.
 * Only a key's owner can make a signature that passes `ed25519/ed25519.ts` but fails here. A node that accepted one
 * would fork away from such a network.
 */
export function verifyPlain({ publicKey, message, signature }: SignedMessage): boolean {
  if (publicKey.length !== PUBLIC_KEY_BYTES || signature.length !== SIGNATURE_BYTES) return false;
  const x = Buffer.from(publicKey).toString('base64url');
  let key = keys.get(x);
  if (key === undefined) {
    // JWK is much faster to parse than DER.
    key = createPublicKey({ key: { kty: 'OKP', crv: 'Ed25519', x }, format: 'jwk' });
    keys.set(x, key);
  }
  return verify(null, message, key, signature);
}
