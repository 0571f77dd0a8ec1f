import { amountsByAddress } from '../../chain/state/account.ts';
import type { AccountRow } from '../../persistence/protocol.ts';

/**
 * A reply from persistence is at most a few hundred ms old when it is used, and a syncing node commits 16 blocks at a
 * time.
 */
const RECENT_BLOCKS = 32;

interface RecentBlock {
  readonly height: bigint;
  readonly replayKeys: ReadonlySet<string>;
  readonly accounts: ReadonlyMap<string, bigint>;
}

/**
 * The last committed blocks. A block can be committed between a read from persistence and the use of its result, so
 * these are overlaid on the result.
 */
export class RecentBlocks {
  readonly #blocks: RecentBlock[] = [];

  add(height: bigint, replayKeys: readonly string[], accounts: readonly AccountRow[]): void {
    this.#blocks.push({
      height,
      replayKeys: new Set(replayKeys),
      accounts: amountsByAddress(accounts),
    });
    if (this.#blocks.length > RECENT_BLOCKS) this.#blocks.shift();
  }

  /** Call when no outstanding read is older than this height. */
  forgetUpTo(height: bigint): void {
    while (this.#blocks.length > 0 && this.#blocks[0]!.height <= height) this.#blocks.shift();
  }

  /** True if the transaction was committed after the height. */
  replayedSince(height: bigint, replayKey: string): boolean {
    return this.#blocks.some((block) => block.height > height && block.replayKeys.has(replayKey));
  }

  /** The balance at the last block after the height that changed it. */
  balanceSince(height: bigint, address: string): bigint | undefined {
    return this.#blocks
      .findLast((block) => block.height > height && block.accounts.has(address))
      ?.accounts.get(address);
  }
}
