import type { Logger } from 'pino';
import type { PersistenceProtocol } from '#actors/pocket/persistence/protocol.ts';
import { encodeSyncResponse } from '#chain/sync/sync.ts';
import type { Peer } from '#runtime/actor/actor.ts';
import { toErrorRecord } from '#runtime/errors.ts';
import { encodeFrame } from '#runtime/formats/frame.ts';
import { FRAME_SYNC } from '../../core/frame-kinds.ts';
import { encodeSyncReply, MAX_SERVED_BYTES } from '../../core/sync-response.ts';

/** The blocks that are kept: a few seconds of the chain. A follower that is further behind fetches ranges. */
export const RECENT_BLOCKS = 8;

export interface RecentBlock {
  readonly height: bigint;
  readonly blockHash: Uint8Array;
  /** The reply frame with this block and its commit QC, once a peer has needed it. Null if the read failed. */
  frame?: Promise<Uint8Array | null>;
}

/** The latest committed blocks. Each is read and encoded on demand, once for all peers. */
export class RecentBlocks {
  readonly #persistence: Peer<PersistenceProtocol>;
  readonly #log: Logger;
  /** Consecutive, oldest first. */
  #blocks: RecentBlock[] = [];

  constructor(persistence: Peer<PersistenceProtocol>, log: Logger) {
    this.#persistence = persistence;
    this.#log = log;
  }

  get tip(): RecentBlock | undefined {
    return this.#blocks.at(-1);
  }

  add(height: bigint, blockHash: Uint8Array): void {
    const kept = this.tip?.height === height - 1n ? this.#blocks.slice(1 - RECENT_BLOCKS) : [];
    // A hash from another thread is a view that would retain its whole frame.
    this.#blocks = [...kept, { height, blockHash: Uint8Array.from(blockHash) }];
  }

  find(height: bigint): RecentBlock | undefined {
    return this.#blocks.find((block) => block.height === height);
  }

  /** Learns the tip if no block was committed since this actor started. */
  async loadTip(): Promise<void> {
    if (this.tip) return;
    try {
      const { height, blockHash } = await this.#persistence.ask('tip', {});
      if (!this.tip) this.add(height, blockHash);
    } catch (error) {
      this.#log.debug(toErrorRecord(error), 'could not load the tip; announcements start with the next block');
    }
  }

  frameOf(block: RecentBlock): Promise<Uint8Array | null> {
    block.frame ??= this.#read(block.height);
    return block.frame;
  }

  async #read(height: bigint): Promise<Uint8Array | null> {
    try {
      const { blocks } = await this.#persistence.ask('blocks', { from: height, count: 1, maxBytes: MAX_SERVED_BYTES });
      // The tip of a restored snapshot has no body.
      if (blocks.length === 0) return null;
      return encodeFrame(FRAME_SYNC, encodeSyncReply(encodeSyncResponse({ kind: 'blocks', blocks })));
    } catch (error) {
      this.#log.warn({ ...toErrorRecord(error), height }, 'could not read a new block for peers');
      return null;
    }
  }
}
