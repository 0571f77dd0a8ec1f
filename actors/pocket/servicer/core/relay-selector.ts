import { relayDifficulty } from '../../../../wasm/relay/difficulty.ts';
import { HASH_BYTES } from '../../chain/encoding/sizes.ts';

/** Decides which relays of a session count: those whose `relayDigest` is below the target. */
export class RelaySelector {
  readonly #secret: Uint8Array;
  readonly #target: Uint8Array;

  constructor(secret: Uint8Array, target: Uint8Array) {
    this.#secret = secret;
    this.#target = target;
  }

  /** For each request hash, whether its relay counts. The kernel hashes and compares all of them in one batch. */
  select(requestHashes: readonly Uint8Array[]): boolean[] {
    const width = this.#secret.length + HASH_BYTES;
    const bytes = Buffer.allocUnsafe(width * requestHashes.length);
    const offsets = new Uint32Array(requestHashes.length + 1);
    for (const [i, hash] of requestHashes.entries()) {
      bytes.set(this.#secret, width * i);
      bytes.set(hash, width * i + this.#secret.length);
      offsets[i + 1] = width * (i + 1);
    }
    const { bitmap } = relayDifficulty({ bytes, offsets }, this.#target);
    return requestHashes.map((_, i) => ((bitmap[i >> 3]! >> (i & 7)) & 1) === 1);
  }
}
