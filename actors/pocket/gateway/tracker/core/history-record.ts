import { type Height, higher, reaches } from './height.ts';

/** A backend rarely changes its pruning. */
const RECORD_LIFE_MS = 10 * 60_000;
/** A chain's first blocks may be empty, so data up to this block shows that nothing is pruned. */
export const FIRST_BLOCKS = 32n;

/** The params of a call that has returned data of this block. A backend that finds nothing for them has pruned it. */
export interface Sample {
  readonly number: bigint;
  readonly params: readonly unknown[];
}

/** How far back one backend keeps one kind of data. */
export class HistoryRecord {
  readonly untilMs: number;
  /** The oldest data that it has returned. */
  sample: Sample | undefined;
  /** The newest block whose data it has lacked, and whether it has lacked some without an error. */
  lacked: Height;
  isSilent = false;
  /** The test of this backend that is under way. */
  test: Promise<void> | undefined;
  #sampledAt = 0n;

  constructor(nowMs: number) {
    this.untilMs = nowMs + RECORD_LIFE_MS;
  }

  /** @param head the announced height */
  noteSample(sample: Sample, head: bigint): void {
    // Pruned nodes keep the genesis block.
    if (sample.number === 0n) return;
    if (!this.hasShown(sample.number)) [this.sample, this.#sampledAt] = [sample, head];
    if (reaches(this.lacked, sample.number)) this.lacked = undefined;
  }

  noteLack(number: bigint, isSilent: boolean): void {
    this.lacked = higher(this.lacked, number);
    this.isSilent ||= isSilent;
  }

  hasShown(number: bigint): boolean {
    return this.sample !== undefined && this.sample.number <= number;
  }

  /** True if it still has the block, although it may have pruned one for each that the chain has gained. */
  covers(number: bigint, head: bigint): boolean {
    return this.hasShown(FIRST_BLOCKS) || this.hasShown(number - (head - this.#sampledAt));
  }
}
