import { type ChunkIndex, ENTRY_BYTES, HASH_AT } from './chunk-index.ts';

/** The sorted first four bytes of the block hashes of one epoch. */
export class HashPrefixes {
  readonly #sorted: Uint32Array;

  constructor(index: ChunkIndex) {
    const entries = index.secondary();
    this.#sorted = Uint32Array.from({ length: index.count }, (_, i) => prefixAt(entries, i * ENTRY_BYTES + HASH_AT));
    this.#sorted.sort();
  }

  /** False if the epoch has no such block. For a mainnet epoch, true is wrong for one hash in 200,000. */
  mayHave(hash: Uint8Array): boolean {
    const prefix = prefixAt(hash, 0);
    let low = 0;
    for (let high = this.#sorted.length; low < high; ) {
      const middle = (low + high) >> 1;
      if ((this.#sorted[middle] as number) < prefix) low = middle + 1;
      else high = middle;
    }
    return this.#sorted[low] === prefix;
  }
}

/** The position of the block with this 32-byte hash in an epoch, or -1. */
export function positionOfHash(index: ChunkIndex, hash: Uint8Array): number {
  const { buffer, byteOffset, length } = index.secondary();
  const entries = Buffer.from(buffer, byteOffset, length);
  for (let at = entries.indexOf(hash); at >= 0; at = entries.indexOf(hash, at + 1))
    if (at % ENTRY_BYTES === HASH_AT) return (at - HASH_AT) / ENTRY_BYTES;
  return -1;
}

function prefixAt(bytes: Uint8Array, at: number): number {
  return ((bytes[at]! << 24) | (bytes[at + 1]! << 16) | (bytes[at + 2]! << 8) | bytes[at + 3]!) >>> 0;
}
