import { hmac } from '@noble/hashes/hmac.js';
import { sha512 } from '@noble/hashes/sha2.js';

/** Pocket derives account keys at m/44'/635'/index'. */
const PURPOSE = 44;
const COIN_TYPE = 635;
const SOLANA_COIN_TYPE = 501;
const HARDENED = 2 ** 31;
const HALF_BYTES = 32;

/** The highest child index. */
export const MAX_CHILD_INDEX = HARDENED - 1;

/** Derives the seed of a child key with SLIP-0010, as earlier Pocket clients do. */
export function deriveChildSeed(seed: Uint8Array, index: number): Uint8Array {
  return derive(seed, [PURPOSE, COIN_TYPE, index]);
}

/** The key at m/44'/501'/index'/0', where MetaMask keeps its Solana accounts. */
export function deriveSolanaSeed(seed: Uint8Array, index: number): Uint8Array {
  return derive(seed, [PURPOSE, SOLANA_COIN_TYPE, index, 0]);
}

/** SLIP-0010 for Ed25519, where every step is hardened. */
export function derive(seed: Uint8Array, path: readonly number[]): Uint8Array {
  let node = hmac(sha512, new TextEncoder().encode('ed25519 seed'), seed);
  for (const index of path) {
    const data = Buffer.alloc(1 + HALF_BYTES + 4);
    data.set(node.subarray(0, HALF_BYTES), 1);
    data.writeUInt32BE(HARDENED + index, 1 + HALF_BYTES);
    node = hmac(sha512, node.subarray(HALF_BYTES), data);
  }
  return Uint8Array.from(node.subarray(0, HALF_BYTES));
}
