import type { Random } from '#runtime/random.ts';

export interface TestLog {
  readonly blockNumber: string;
  readonly blockHash: string;
  readonly logIndex: string;
  readonly removed: boolean;
}

export interface TestBlock {
  readonly header: { readonly number: string; readonly hash: string; readonly parentHash: string };
  readonly logs: readonly TestLog[];
  /** True for a height without a block. Its header is that of the block before it. */
  readonly isSkipped?: boolean;
}

export const hex = (number: number): string => `0x${number.toString(16)}`;
export const word = (number: number): string => `0x${number.toString(16).padStart(64, '0')}`;

/** An Ethereum chain with up to two logs in a block. It remembers its earlier states, for nodes that lag. */
export class ForkingChain {
  readonly #states: (readonly TestBlock[])[] = [[]];
  readonly #random: Random;
  #mined = 0;

  constructor(random: Random, length: number) {
    this.#random = random;
    for (let i = 0; i < length; i++) this.mine();
  }

  /** The blocks as they were that many calls of `mine` ago. */
  blocks(lag = 0): readonly TestBlock[] {
    return this.#states.at(-1 - lag)!;
  }

  get height(): number {
    return this.blocks().length - 1;
  }

  logs(first: number, last = this.height): TestLog[] {
    return this.blocks()
      .slice(first, last + 1)
      .flatMap(({ logs }) => logs);
  }

  /** Makes the chain one block longer. @param replaced how many of the latest blocks are replaced first */
  mine(replaced = 0): void {
    this.mineShape(replaced, 'b'.repeat(replaced + 1));
  }

  /** @param shape a `b` for each new block, and a `-` for each height without one */
  mineShape(replaced: number, shape: string): void {
    const blocks = this.blocks().slice(0, this.height + 1 - replaced);
    for (const letter of shape) {
      if (letter === '-') {
        blocks.push({ header: blocks.at(-1)!.header, logs: [], isSkipped: true });
        continue;
      }
      const [number, hash] = [hex(blocks.length), word(++this.#mined)];
      const logs = Array.from({ length: Math.floor(3 * this.#random.fraction()) }, (_, index) => ({
        blockNumber: number,
        blockHash: hash,
        logIndex: hex(index),
        removed: false,
      }));
      blocks.push({ header: { number, hash, parentHash: blocks.at(-1)?.header.hash ?? word(0) }, logs });
    }
    this.#states.push(blocks);
  }
}
