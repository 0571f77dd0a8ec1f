import type { Clock } from '#runtime/clock.ts';
import { RandomSource } from '../../kit/random-source.ts';
import { SOFTWARE } from '../nodes/software.ts';
import { type Block, type BlockTree, blockHashOf, lastFilled, type Reorganization } from '../oracle/block-tree.ts';
import { hasFullNodes, type WorldSettings } from './settings.ts';

/** Enough for a backend that is 500 blocks behind. */
export const FIRST_HEIGHT = 600;
/** Of the heights, on a chain that skips some. */
const SKIPPED_SHARE = 0.15;

/** A chain that grows, and reorganizes on request. */
export class Chain implements BlockTree {
  readonly blocks: Block[] = [];
  /** The blocks that have been the head. A reorganization skips some. */
  readonly heads: Block[] = [];
  readonly reorganizations: Reorganization[] = [];
  readonly inclusions = new Map<string, Block[]>();
  readonly listeners = new Set<() => void>();
  /** A block with this many blocks after it is never replaced. */
  readonly safeDepth: number;
  readonly #clock: Clock;
  readonly #random: RandomSource;
  readonly #isDense: boolean;
  readonly #skippedShare: number;
  readonly #mempool: string[] = [];
  #branch: Block[] = [];
  #highest = 0;
  #transactions = 0;

  constructor(clock: Clock, { seed, blockMs, faults, profile, software }: WorldSettings) {
    this.#clock = clock;
    this.#random = RandomSource.of(seed, 'chain');
    this.#isDense = this.#random.happens(0.6);
    this.#skippedShare = hasFullNodes(profile) && software.some((name) => SOFTWARE[name].skipped) ? SKIPPED_SHARE : 0;
    const canFork = faults.some((fault) => ['reorg', 'shorter', 'mid-read'].includes(fault));
    this.safeDepth = this.#random.pick(canFork ? [3, 3, 8, 64] : [0, 3, 8, 64]);
    const nextMs = this.#random.between(1, blockMs);
    for (let age = FIRST_HEIGHT + 1; age > 0; age--) this.#addHead(this.#seal(nextMs - age * blockMs));
    const grow = (): void => {
      this.#extend(1);
      clock.after(blockMs, grow);
    };
    clock.after(nextMs, grow);
  }

  get head(): Block {
    return this.heads.at(-1)!;
  }

  newTransactionHash(): string {
    return `0x7a${(++this.#transactions).toString(16).padStart(6, '0')}`.padEnd(66, '0');
  }

  submit(hash: string): void {
    if (this.inclusions.has(hash)) return;
    this.inclusions.set(hash, []);
    this.#mempool.push(hash);
  }

  /** Replaces up to `depth` blocks. The head's number changes by `growth`, as far as that leaves one new block. */
  reorganize(depth: number, growth: number): void {
    const { number, safe } = this.head;
    const fork = Math.max(safe, number - depth);
    const length = Math.max(1, number + growth - fork);
    this.reorganizations.push({ atMs: this.#clock.monotonicMs(), fork, isLonger: fork + length > this.#highest });
    // Some transactions move to the new branch, and the others are lost.
    this.#mempool.push(...this.head.transactions.slice(0, 2));
    this.#branch = this.#branch.slice(0, fork + 1);
    this.#extend(length);
  }

  #extend(length: number): void {
    for (let i = 0; i < length; i++) this.#seal(this.#clock.monotonicMs());
    this.#addHead(this.#branch.at(-1)!);
  }

  #addHead(block: Block): void {
    if (block.isSkipped) return;
    this.heads.push(block);
    for (const listener of this.listeners) listener();
  }

  #seal(sealedMs: number): Block {
    const [id, branch, number] = [this.blocks.length, this.#branch, this.#branch.length];
    const count = this.#isDense ? this.#random.between(1, 3) : Number(this.#random.happens(0.2));
    for (let i = 0; i < count; i++) this.submit(this.newTransactionHash());
    this.#highest = Math.max(this.#highest, number);
    const safe = lastFilled(branch, Math.max(0, this.#highest - this.safeDepth));
    const finalized = lastFilled(branch, Math.max(0, safe - this.safeDepth));
    const isSkipped = number > 1 && this.#random.happens(this.#skippedShare);
    const transactions = isSkipped ? [] : this.#mempool.splice(0);
    const block = { id, number, hash: blockHashOf(id), sealedMs, isSkipped, branch, transactions, safe, finalized };
    for (const hash of transactions) this.inclusions.get(hash)!.push(block);
    branch.push(block);
    this.blocks.push(block);
    return block;
  }
}
