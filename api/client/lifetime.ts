import type { Health } from '../routes/node.ts';

/** How long a sender keeps its transactions valid, and waits for them, on a given network. */

/** Two settings of the genesis file. */
export interface NetworkTiming {
  /** How far ahead the last valid height of a transaction may be. A node of 2.0.0 omits it if that is 1,000 blocks. */
  readonly txWindowBlocks?: number | undefined;
  /** The time between blocks under load. A node of 2.0.0 omits it if that is 500 ms. */
  readonly blockIntervalMs?: number | undefined;
}

export const DEFAULT_TIMING = { txWindowBlocks: 1_000, blockIntervalMs: 500 } as const;
/** The largest `tx_window_blocks` of a genesis file. */
export const MAX_TX_WINDOW_BLOCKS = 100_000;
/** Faster blocks do not raise it: a payer may rely on this number before it replaces a payment. */
export const VALID_BLOCKS = 100;
/** The block in progress, the one with the transaction, and one for a failed leader. */
const BLOCKS_TO_COMMIT = 3;

export function timingOf({ tx_window_blocks, block_interval_ms }: Health): NetworkTiming {
  return {
    ...(tx_window_blocks && { txWindowBlocks: tx_window_blocks }),
    ...(block_interval_ms && { blockIntervalMs: block_interval_ms }),
  };
}

export function withinWindow(
  blocks: number,
  { txWindowBlocks = DEFAULT_TIMING.txWindowBlocks }: NetworkTiming,
): number {
  return Math.min(blocks, txWindowBlocks);
}

export function durationMs(
  blocks: number,
  { blockIntervalMs = DEFAULT_TIMING.blockIntervalMs }: NetworkTiming,
): number {
  return blocks * blockIntervalMs;
}

/** In blocks, for a transaction that a person signs: the default window, or as long a time if blocks are faster. */
export function offlineLifetime(timing: NetworkTiming): number {
  const speed = Math.max(1, DEFAULT_TIMING.blockIntervalMs / durationMs(1, timing));
  return withinWindow(Math.ceil(speed * DEFAULT_TIMING.txWindowBlocks), timing);
}

/** Lengthens a wait for a commit where blocks are too slow for it. */
export function commitWaitMs(usualMs: number, timing: NetworkTiming): number {
  return Math.max(usualMs, durationMs(BLOCKS_TO_COMMIT, timing));
}
