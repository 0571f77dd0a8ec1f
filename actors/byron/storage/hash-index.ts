import { setImmediate as turn } from 'node:timers/promises';
import { latin1 } from '#actors/byron/chain/hashes.ts';
import type { ChainState } from './chain-state.ts';
import { HashPrefixes, newestPosition } from './core/hash-prefixes.ts';
import { hashOf } from './core/stored-block.ts';
import type { Point } from './protocol.ts';

/**
 * Epochs that one search reads in vain because a prefix matched. With 30 unknown hashes on mainnet, chance gives this
 * many once in 30 million searches. A peer that alters the ends of real hashes could otherwise have every index read
 * each time.
 */
const FALSE_MATCHES_MAX = 4;

/**
 * Finds blocks of the selected chain by hash alone, as the legacy protocol names them. It keeps 4 bytes for each
 * immutable block (18 MB for mainnet's Byron era) to tell which epoch's index to read. These are loaded on first use,
 * so a node that is not a proxy keeps nothing.
 */
export class HashIndex {
  readonly #blocks: ChainState;
  /** For finished epochs, which never change. */
  readonly #prefixes = new Map<number, HashPrefixes>();

  constructor(blocks: ChainState) {
    this.#blocks = blocks;
  }

  /** The newest of these blocks that is on the selected chain. @throws CodedError BYRON_DATABASE_IO */
  async newest(hashes: readonly Uint8Array[]): Promise<Point | null> {
    const { fragment, immutable } = this.#blocks;
    const recent = fragment.at(Math.max(-1, ...hashes.map((hash) => fragment.indexOf(latin1(hash)) ?? -1)));
    if (recent !== undefined) return { slot: recent.slot, hash: hashOf(recent.hash) };
    let falseMatches = 0;
    for (const [age, epoch] of immutable.epochs.toReversed().entries()) {
      const prefixes = this.#prefixes.get(epoch);
      if (prefixes !== undefined && !hashes.some((hash) => prefixes.mayHave(hash))) continue;
      const index = immutable.indexOf(epoch);
      if (prefixes === undefined && age > 0) this.#prefixes.set(epoch, new HashPrefixes(index));
      const position = newestPosition(index, hashes);
      if (position >= 0) {
        const { slot, hash } = index.at(position);
        return { slot, hash };
      }
      if (prefixes !== undefined && ++falseMatches === FALSE_MATCHES_MAX) return null;
      // Reading an epoch's index takes milliseconds, and other requests must not wait for hundreds of them.
      await turn();
    }
    return null;
  }
}
