/** What decides whether sync may replace a node's chain with a snapshot. */
export interface HistoryPolicy {
  /** `database.retention`. */
  readonly retention: 'archive' | number;
  /** `database.start_from`. */
  readonly startFrom: 'snapshot' | 'genesis';
  /** The lowest height with a stored state. The stored blocks begin above it. */
  readonly stateFrom: bigint;
  /**
   * The height of the verified snapshot that this node began to download when it had no block, or 0. Below that height
   * the node has never caught up, and its blocks are only the fallback for a download that fails.
   */
  readonly joiningUntil: bigint;
}

/** `last_resort`: only if no peer has the next block. */
export type SnapshotUse = 'allowed' | 'last_resort' | 'forbidden';

/**
 * Whether a node may sync from the snapshot of a height, which deletes all its blocks. Consensus chooses by this rule,
 * and persistence enforces it.
 */
export function snapshotUse(policy: HistoryPolicy, tip: bigint, height: bigint): SnapshotUse {
  const { retention, startFrom, stateFrom, joiningUntil } = policy;
  if (startFrom === 'genesis') return 'forbidden';
  if (tip === 0n || tip < joiningUntil) return 'allowed';
  // An archive that has just restored a snapshot has no block to lose.
  if (retention === 'archive') return tip === stateFrom ? 'last_resort' : 'forbidden';
  return height - tip >= BigInt(retention) ? 'allowed' : 'last_resort';
}
