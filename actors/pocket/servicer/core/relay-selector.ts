import { HASH_BYTES } from '#chain/encoding/sizes.ts';
import { relayDifficulty } from '#wasm/relay/difficulty.ts';

/** For each request hash, whether its `relayDigest` is below the target. The kernel checks all in one batch. */
export function selectBelowTarget(secret: Uint8Array, target: Uint8Array, hashes: readonly Uint8Array[]): boolean[] {
  const width = secret.length + HASH_BYTES;
  const bytes = Buffer.allocUnsafe(width * hashes.length);
  const offsets = new Uint32Array(hashes.length + 1);
  for (const [i, hash] of hashes.entries()) {
    bytes.set(secret, width * i);
    bytes.set(hash, width * i + secret.length);
    offsets[i + 1] = width * (i + 1);
  }
  const { bitmap } = relayDifficulty({ bytes, offsets }, target);
  return hashes.map((_, i) => ((bitmap[i >> 3]! >> (i & 7)) & 1) === 1);
}
