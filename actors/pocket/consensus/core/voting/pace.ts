import { EARLY_BLOCKS } from '#chain/consensus/early-blocks.ts';

/**
 * Rule V8. The limit on the block rate. Each validator keeps the earliest time of the next block, by its own clock.
 * Every block moves that time on by at least one interval, unless its leader was earlier still. So the earliest of all
 * validators' times advances by an interval per block, however their clocks differ.
 */

/** The times of a decided block. */
export interface BlockTimes {
  /** The earliest time that this validator had for it. */
  readonly earliestMs: number;
  /** Its timestamp, from the leader's clock. */
  readonly stampedMs: number;
  /** When this validator accepted its proposal. */
  readonly seenMs: number;
}

/**
 * The earliest time of the block after this one: at most an interval after `seenMs`, so that no replica waits longer.
 * Only whole intervals are saved. Under load, all validators therefore agree on one interval after the timestamp.
 */
export function nextEarliestMs({ earliestMs, stampedMs, seenMs }: BlockTimes, intervalMs: number): number {
  // A wrong clock, here or at the leader, counts for one interval at most.
  const proposedMs = Math.min(seenMs, Math.max(stampedMs, seenMs - intervalMs));
  if (proposedMs < earliestMs) return Math.min(seenMs, earliestMs) + intervalMs;
  const saved = Math.min(EARLY_BLOCKS, Math.floor((proposedMs - earliestMs) / intervalMs));
  return proposedMs + (1 - saved) * intervalMs;
}
