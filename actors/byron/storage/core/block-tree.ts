/** A block's location on disk. */
export interface BlockLocation {
  readonly file: number;
  readonly offset: number;
  readonly size: number;
}

/** A volatile block. Its hashes are short strings, for use as map keys. */
export interface VolatileBlock {
  readonly hash: string;
  readonly previous: string;
  readonly slot: bigint;
  readonly number: bigint;
  readonly isBoundary: boolean;
  readonly headerSize: number;
  readonly location: BlockLocation;
}

/** Whether the chain that ends in one block is preferred to the chain that ends in the other. */
export function isPreferred(one: Pick<VolatileBlock, 'number' | 'isBoundary'>, other: typeof one | undefined): boolean {
  if (other === undefined || one.number > other.number) return true;
  return one.number === other.number && one.isBoundary && !other.isBoundary;
}

/** The tree of volatile blocks. Some may be waiting for a missing parent. */
export class BlockTree {
  readonly #blocks = new Map<string, VolatileBlock>();
  readonly #followers = new Map<string, VolatileBlock[]>();

  get size(): number {
    return this.#blocks.size;
  }

  get(hash: string): VolatileBlock | undefined {
    return this.#blocks.get(hash);
  }

  /** Adds a block, or replaces the copy that has the same hash. */
  add(block: VolatileBlock): void {
    const copy = this.#blocks.get(block.hash);
    if (copy !== undefined) this.#remove(copy);
    this.#blocks.set(block.hash, block);
    this.#followers.getOrInsert(block.previous, []).push(block);
  }

  /** The tips of all branches through these blocks, best first, and oldest first among equals. */
  ends(from: Iterable<string>): VolatileBlock[] {
    const ends: VolatileBlock[] = [];
    const seen = new Set<string>();
    const open = [...from];
    for (let hash = open.pop(); hash !== undefined; hash = open.pop()) {
      if (seen.has(hash)) continue;
      seen.add(hash);
      const followers = this.#followers.get(hash) ?? [];
      for (const follower of followers) open.push(follower.hash);
      const block = this.#blocks.get(hash);
      if (followers.length === 0 && block !== undefined) ends.push(block);
    }
    return ends.sort((a, b) => (isPreferred(a, b) ? -1 : isPreferred(b, a) ? 1 : cameBefore(a, b)));
  }

  /** The path from the last block that `isBase` (exclusive) to this one, or `undefined` if it has a gap. */
  pathTo(end: VolatileBlock, isBase: (hash: string) => boolean): VolatileBlock[] | undefined {
    const path: VolatileBlock[] = [];
    for (let block: VolatileBlock | undefined = end; block !== undefined; block = this.#blocks.get(block.previous)) {
      path.push(block);
      if (isBase(block.previous)) return path.reverse();
    }
    return undefined;
  }

  /** Removes an invalid block and its descendants, and returns them. */
  prune(hash: string): VolatileBlock[] {
    const removed: VolatileBlock[] = [];
    const open = [hash];
    for (let next = open.pop(); next !== undefined; next = open.pop()) {
      for (const follower of this.#followers.get(next) ?? []) open.push(follower.hash);
      const block = this.#blocks.get(next);
      if (block !== undefined) removed.push(block);
    }
    for (const block of removed) this.#remove(block);
    return removed;
  }

  /** Removes blocks of earlier slots in arrival order, stopping at the first later one. Returns them. */
  forgetBefore(slot: bigint): VolatileBlock[] {
    const removed: VolatileBlock[] = [];
    for (const block of this.#blocks.values()) {
      if (block.slot >= slot) break;
      removed.push(block);
    }
    for (const block of removed) this.#remove(block);
    return removed;
  }

  #remove(block: VolatileBlock): void {
    this.#blocks.delete(block.hash);
    const left = (this.#followers.get(block.previous) ?? []).filter((one) => one !== block);
    if (left.length === 0) this.#followers.delete(block.previous);
    else this.#followers.set(block.previous, left);
  }
}

function cameBefore({ location: a }: VolatileBlock, { location: b }: VolatileBlock): number {
  return a.file - b.file || a.offset - b.offset;
}
