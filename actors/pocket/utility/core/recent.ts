import { amountsByAddress } from '../../chain/state/account.ts';
import type { AccountRow } from '../../persistence/protocol.ts';

/**
 * Blocks remembered: an answer of persistence is at most some hundred ms old when it is used, and a node that catches
 * up commits 16 at a time.
 */
const RECENT_BLOCKS = 32;

interface RecentBlock {
  readonly height: bigint;
  readonly replayKeys: ReadonlySet<string>;
  readonly accounts: ReadonlyMap<string, bigint>;
}

/**
 * The last committed blocks. A transaction may be committed between the moment persistence is asked about it
 * and the moment the answer is used; these blocks are laid over the answer.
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

  /** No answer is to come that is older than this height. */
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
