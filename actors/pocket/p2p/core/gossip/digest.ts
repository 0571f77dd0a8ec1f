import { sha256 } from '#wasm/hash/hash.ts';

const digests = new WeakMap<Uint8Array, Uint8Array>();

/** The SHA-256 of a gossip message, which must not change. Gossipsub and the batch store both need it for each batch. */
export function gossipDigest(message: Uint8Array): Uint8Array {
  const digest = digests.get(message) ?? sha256(message);
  digests.set(message, digest);
  return digest;
}
