import type { StorageClient } from '#actors/byron/peering/storage-client.ts';
import { ORIGIN, type Point, type Tip } from '#actors/byron/storage/protocol.ts';

/** The next item for a follower. */
export interface Entry {
  readonly point: Point;
  /** A header or a block, as it is sent. */
  readonly content: Uint8Array;
}
interface Answer {
  readonly rollback: Point | null;
  readonly entries: Entry[];
  readonly tip: Tip;
}

export type Step =
  | { readonly type: 'forward'; readonly content: Uint8Array; readonly tip: Tip }
  | { readonly type: 'backward'; readonly point: Point; readonly tip: Tip };

/** A chain-sync client's position on the selected chain. */
export class Follower {
  readonly #storage: StorageClient;
  readonly #read: (after: Point) => Promise<Answer>;
  /** The last point sent. */
  #at = ORIGIN;
  /** A follower's first message is a rollback to its intersection. */
  #isRollbackSent = false;
  #ahead: Entry[] = [];
  #tip: Tip = { point: ORIGIN, blockNumber: 0n };
  /** The chain's change count when `ahead` was read. */
  #readAt = 0;

  constructor(storage: StorageClient, read: (after: Point) => Promise<Answer>) {
    this.#storage = storage;
    this.#read = read;
  }

  get point(): Point {
    return this.#at;
  }

  /** Moves to the first of the points that is on the chain. Stays in place if none is. */
  async find(points: readonly Point[]): Promise<{ point: Point | null; tip: Tip }> {
    const { point, tip } = await this.#storage.ask('intersect', { points: [...points] });
    if (point !== null) {
      this.#at = point;
      this.#isRollbackSent = false;
      this.#ahead = [];
    }
    return { point, tip };
  }

  /** `undefined` at the tip. */
  async next(): Promise<Step | undefined> {
    if (!this.#isRollbackSent) {
      const { tip } = await this.#storage.ask('tips', {});
      this.#isRollbackSent = true;
      return { type: 'backward', point: this.#at, tip };
    }
    // Entries read before the chain changed may have been rolled back.
    if (this.#ahead.length === 0 || this.#readAt !== this.#storage.chain.count) {
      const rollback = await this.#readOn();
      if (rollback !== null) return { type: 'backward', point: rollback, tip: this.#tip };
    }
    const entry = this.#ahead.shift();
    if (entry === undefined) return undefined;
    this.#at = entry.point;
    return { type: 'forward', content: entry.content, tip: this.#tip };
  }

  async #readOn(): Promise<Point | null> {
    this.#readAt = this.#storage.chain.count;
    const { rollback, entries, tip } = await this.#read(this.#at);
    this.#ahead = entries;
    this.#tip = tip;
    if (rollback !== null) this.#at = rollback;
    return rollback;
  }
}
