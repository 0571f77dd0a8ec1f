import { createPublicKey, type KeyObject, verify } from 'node:crypto';
import { LruMap } from '../lru.ts';
import { PUBLIC_KEY_BYTES, SIGNATURE_BYTES, type SignedMessage } from './verify-format.ts';

/** To read one takes as long as a signature. */
const KEYS_MAX = 1_024;

const keys = new LruMap<string, KeyObject>(KEYS_MAX);

/**
 * True if a signature is valid by the equation without the cofactor: the rule of networks whose nodes check one signature at a time.
 * Only the owner of a key can make a signature that is valid by the rule of `ed25519/ed25519.ts` and not by this one; whoever accepted it alone
 * would leave such a network.
 */
export function verifyPlain({ publicKey, message, signature }: SignedMessage): boolean {
  if (publicKey.length !== PUBLIC_KEY_BYTES || signature.length !== SIGNATURE_BYTES) return false;
  const x = Buffer.from(publicKey).toString('base64url');
  let key = keys.get(x);
  if (key === undefined) {
    // A fraction of the time that DER takes.
    key = createPublicKey({ key: { kty: 'OKP', crv: 'Ed25519', x }, format: 'jwk' });
    keys.set(x, key);
  }
  return verify(null, message, key, signature);
}
