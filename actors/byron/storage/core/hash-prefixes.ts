import { latin1 } from '#actors/byron/chain/hashes.ts';
import { type ChunkIndex, ENTRY_BYTES, HASH_AT } from './chunk-index.ts';

/** The sorted first four bytes of the block hashes of one epoch. */
export class HashPrefixes {
  readonly #sorted: Int32Array;

  constructor(index: ChunkIndex) {
    const entries = index.secondary();
    this.#sorted = Int32Array.from({ length: index.count }, (_, i) => prefixAt(entries, i * ENTRY_BYTES + HASH_AT));
    this.#sorted.sort();
  }

  /** False if the epoch has no such block. For a mainnet epoch, true is wrong for one hash in 200,000. */
  mayHave(hash: Uint8Array): boolean {
    const prefix = prefixAt(hash, 0);
    let low = 0;
    for (let high = this.#sorted.length; low < high;) {
      const middle = (low + high) >> 1;
      if ((this.#sorted[middle] as number) < prefix) low = middle + 1;
      else high = middle;
    }
    return this.#sorted[low] === prefix;
  }
}

/** The position of the newest of these blocks in an epoch, or -1. It reads the index only once. */
export function newestPosition(index: ChunkIndex, hashes: readonly Uint8Array[]): number {
  const entries = index.secondary();
  const prefixes = new Set(hashes.map((hash) => prefixAt(hash, 0)));
  const names = new Set(hashes.map(latin1));
  let position = index.count - 1;
  for (; position >= 0; position--)
    if (prefixes.has(prefixAt(entries, position * ENTRY_BYTES + HASH_AT)) && names.has(latin1(index.at(position).hash)))
      break;
  return position;
}

function prefixAt(bytes: Uint8Array, at: number): number {
  return (bytes[at]! << 24) | (bytes[at + 1]! << 16) | (bytes[at + 2]! << 8) | bytes[at + 3]!;
}
