export interface Size {
  /** How often every node is replaced. */
  readonly replacements: number;
  /** Of every link except those between a validator and its sentries. */
  readonly rttMs: number;
  readonly transfersPerBlock: number;
  /** `consensus.snapshot_threshold_blocks`, which is 2,000 by default. */
  readonly snapshotThresholdBlocks: number;
  /** `database.snapshot_interval_blocks`, which is 1,000 by default. */
  readonly snapshotIntervalBlocks: number;
  /** How long a sentry, or the link between the full nodes, stays down at least. */
  readonly outageBlocks: number;
}

export const SIZES: Readonly<Record<string, Size>> = {
  short: {
    replacements: 1,
    rttMs: 40,
    transfersPerBlock: 2,
    snapshotThresholdBlocks: 20,
    snapshotIntervalBlocks: 10,
    outageBlocks: 9,
  },
  full: {
    replacements: 2,
    rttMs: 150,
    transfersPerBlock: 10,
    snapshotThresholdBlocks: 30,
    snapshotIntervalBlocks: 15,
    outageBlocks: 20,
  },
};
