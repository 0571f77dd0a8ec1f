import { secp256k1 } from '@noble/curves/secp256k1.js';
import { ripemd160 } from '@noble/hashes/legacy.js';
import { sha256 } from '@noble/hashes/sha2.js';
import { toBech32 } from '#chain/encoding/address-text.ts';
import { toHex } from '#chain/encoding/hex.ts';

/** The account address of a secp256k1 key on a Cosmos chain. */
export function cosmosAddress(secretKey: Uint8Array, prefix: string): string {
  return toBech32(toHex(ripemd160(sha256(secp256k1.getPublicKey(secretKey)))), prefix);
}
