import { createHash } from 'node:crypto';
import { blob, join } from '#actors/byron/chain/cbor-writer.ts';
import type { Signer } from '#actors/byron/chain/testing/fixtures.ts';

/** A key in the binary form of cardano-cli: the secret as RFC 8032 expands it, the public key and the chain code. */
export function cardanoCliKey({ seed, key }: Signer): Uint8Array {
  const secret = createHash('sha512').update(seed).digest();
  secret[0] = secret[0]! & 0xf8;
  secret[31] = (secret[31]! & 0x7f) | 0x40;
  return blob(join(secret, key));
}
