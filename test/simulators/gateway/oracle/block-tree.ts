/** A block of the model. Any block can be the head of a node. */
export interface Block {
  /** The position in `BlockTree.blocks`. The hash contains it. */
  readonly id: number;
  readonly number: number;
  readonly hash: string;
  readonly sealedMs: number;
  /** It stands for a height without a block, and is never a head or a parent. */
  readonly isSkipped: boolean;
  /** By number: its ancestors, itself, and any later blocks of its branch. */
  readonly branch: readonly Block[];
  /** Each has one log. */
  readonly transactions: readonly string[];
  /** What the tags mean while this block is the head. */
  readonly safe: number;
  readonly finalized: number;
}

export interface Reorganization {
  readonly atMs: number;
  /** The last block that stayed. */
  readonly fork: number;
  /** False if the new head is no higher than an earlier one. */
  readonly isLonger: boolean;
}

/** Everything that has happened on a chain. A replaced block never returns. */
export interface BlockTree {
  /** In the order in which they were sealed. */
  readonly blocks: readonly Block[];
  readonly head: Block;
  readonly reorganizations: readonly Reorganization[];
  /** For each known transaction, the blocks of all branches that include it. */
  readonly inclusions: ReadonlyMap<string, readonly Block[]>;
}

const BLOCK_HASH = /0xb10c([0-9a-f]{6})/g;

export function hex(value: number): string {
  return `0x${value.toString(16)}`;
}

export function blockHashOf(id: number): string {
  return `0xb10c${id.toString(16).padStart(6, '0')}`.padEnd(66, '0');
}

/** The latest block whose hash occurs in the text. Every value of the model contains the hash of its block. */
export function findBlockIn({ blocks }: BlockTree, text: string): Block | undefined {
  let latest = -1;
  for (const [, id] of text.matchAll(BLOCK_HASH)) latest = Math.max(latest, Number.parseInt(id!, 16));
  return blocks[latest];
}

/** The last height up to this one that has a block. */
export function lastFilled(branch: readonly Block[], number: number): number {
  return branch[number]?.isSkipped ? lastFilled(branch, number - 1) : number;
}

/** True if the block is the head or one of its ancestors. */
export function leadsTo(block: Block, head: Block): boolean {
  return block.number <= head.number && head.branch[block.number] === block;
}

/** The number of the last block that leads to both. */
export function forkOf(a: Block, b: Block): number {
  let number = Math.min(a.number, b.number);
  while (a.branch[number] !== b.branch[number]) number--;
  return number;
}

export function headAt({ blocks }: BlockTree, timeMs: number): Block {
  return blocks.findLast(({ sealedMs }) => sealedMs <= timeMs)!;
}
