import { AdaptiveBlockSize, scaleLimit } from '#actors/pocket/utility/core/mempool/adaptive-block-size.ts';
import { decodeBlock } from '#chain/blocks/block.ts';
import { memoize } from '../../kit/memoize.ts';

/** The first byte of a transaction that stands for many transfers. The next two bytes are their number. */
const TRANSFERS = 0xb0;
/** Every simulated node's `utility.max_proposed_transactions`. */
export const MAX_TRANSFERS = 4_096;

/** The virtual time of building or executing a block. */
export interface WorkCosts {
  readonly blockMs: number;
  readonly transferMs: number;
}

/** The number of transfers that a block stands for. */
export const countTransfers = memoize((block: Uint8Array): number => {
  const load = decodeBlock(block).transactions.find(([kind]) => kind === TRANSFERS);
  return load ? 256 * load[1]! + load[2]! : 0;
});

/** The thread of a node's utility actor. It works on one block at a time, and has the real limit on proposals. */
export class Processor {
  costs: WorkCosts;
  /** Transfers wait in batches of this size, without end. 0 means that none wait. */
  batchSize: number;
  #blockSize = new AdaptiveBlockSize();
  #busyUntilMs = 0;

  constructor(costs: WorkCosts, batchSize: number) {
    this.costs = costs;
    this.batchSize = batchSize;
  }

  get limit(): number {
    return this.#blockSize.messages('transfers', MAX_TRANSFERS);
  }

  restart() {
    this.#blockSize = new AdaptiveBlockSize();
    this.#busyUntilMs = 0;
  }

  /** The transactions that fill a proposal. */
  fill(timeoutMs: number | undefined, share: number): Uint8Array[] {
    if (timeoutMs !== undefined) this.#blockSize.setTimeout(timeoutMs);
    if (this.batchSize === 0) return [];
    const limit = scaleLimit(this.limit, share);
    const count = limit - (limit % this.batchSize);
    return [Uint8Array.of(TRANSFERS, count >> 8, count & 255)];
  }

  /** Queues blocks. As in a node, the limit sees only the work that grows with a block. @returns when they are done */
  enqueue(blocks: readonly Uint8Array[], flushMs: number, nowMs: number): number {
    this.#busyUntilMs = Math.max(this.#busyUntilMs, nowMs);
    for (const block of blocks) {
      const count = countTransfers(block);
      const workMs = count * this.costs.transferMs;
      this.#blockSize.note('transfers', count, workMs);
      this.#busyUntilMs += Math.ceil(this.costs.blockMs + workMs + flushMs);
    }
    return this.#busyUntilMs;
  }
}
