import type { VolatileBlock } from './block-tree.ts';

/** The selected chain after the immutable tip. */
export class Fragment {
  readonly #blocks: VolatileBlock[] = [];
  /** Positions, counted from the first block ever added. */
  readonly #ordinals = new Map<string, number>();
  #shifted = 0;

  get length(): number {
    return this.#blocks.length;
  }

  get last(): VolatileBlock | undefined {
    return this.#blocks.at(-1);
  }

  at(index: number): VolatileBlock | undefined {
    return this.#blocks[index];
  }

  /** `undefined` where the block is not in it. */
  indexOf(hash: string): number | undefined {
    const ordinal = this.#ordinals.get(hash);
    return ordinal === undefined ? undefined : ordinal - this.#shifted;
  }

  push(block: VolatileBlock): void {
    this.#ordinals.set(block.hash, this.#shifted + this.#blocks.length);
    this.#blocks.push(block);
  }

  /** Rolls back the last block. */
  pop(): void {
    const block = this.#blocks.pop();
    if (block !== undefined) this.#ordinals.delete(block.hash);
  }

  slice(from: number, to?: number): VolatileBlock[] {
    return this.#blocks.slice(from, to);
  }

  /** Drops the first blocks, which have become immutable. */
  shift(count: number): void {
    for (const { hash } of this.#blocks.splice(0, count)) this.#ordinals.delete(hash);
    this.#shifted += count;
  }
}
