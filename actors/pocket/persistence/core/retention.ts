import { max, min } from '#chain/encoding/bigint.ts';

/** At startup the signer checks this many certificates for its own votes. Clients also lag by a few blocks. */
export const MIN_KEEP_BLOCKS = 16n;
/** A pass has a fixed cost, so an archive-sized retention still prunes about hourly. */
const MAX_STEP_BLOCKS = 10_000n;
/** A pass runs when the history exceeds the retention by this fraction. */
const STEPS_PER_RETENTION = 10n;
/** A pass writes all balances, and perhaps a snapshot. Rarer passes keep a block's share of that the same for any state. */
const STATE_BYTES_PER_BLOCK = 256n * 1_024n;

/** A reason to keep more blocks than requested. */
export type Hold = 'minimum' | 'proofs' | 'sessions' | 'snapshot';

export interface RetentionInputs {
  /** The requested number of latest blocks. */
  readonly keep: bigint;
  readonly latest: bigint;
  /** The first stored block; 0 if the history is complete. */
  readonly blocksFrom: bigint;
  /** The number of latest states that proofs are served from. */
  readonly proofHeights: bigint;
  /** The first height of the oldest session that servicers or fishermen may still claim for. */
  readonly oldestSession: bigint | null;
}

export interface RetentionPlan {
  /** The first block to keep. The state is kept from the height before it. */
  readonly blocksFrom: bigint;
  /** The number of blocks to remove. Genesis is never removed. */
  readonly removedBlocks: bigint;
  /** Why more blocks are kept than requested, if so. */
  readonly heldBy: Hold | null;
}

/**
 * Decides which blocks to keep.
 * @param newestSnapshot limits the plan if no later snapshot can be created. A joining node needs the snapshot's own
 * block.
 */
export function planRetention(inputs: RetentionInputs, newestSnapshot: bigint | null = null): RetentionPlan {
  const { keep, latest, blocksFrom: stored, proofHeights, oldestSession } = inputs;
  const limits: [Hold, bigint | null][] = [
    ['minimum', latest - MIN_KEEP_BLOCKS + 1n],
    ['proofs', latest - proofHeights + 2n],
    ['sessions', oldestSession],
    ['snapshot', newestSnapshot],
  ];
  const first = max(stored, 1n);
  const wanted = latest - keep + 1n;
  let [from, heldBy]: [bigint, Hold | null] = [wanted, null];
  for (const [hold, limit] of limits) if (limit !== null && limit < from) [from, heldBy] = [limit, hold];
  if (from > first) return { blocksFrom: from, removedBlocks: from - first, heldBy };
  return { blocksFrom: stored, removedBlocks: 0n, heldBy: wanted > first ? heldBy : null };
}

/** The number of blocks between two passes of automatic pruning. */
export function pruningStep(keep: bigint, stateBytes: number): bigint {
  const wanted = max(keep / STEPS_PER_RETENTION, BigInt(stateBytes) / STATE_BYTES_PER_BLOCK);
  return min(max(wanted, MIN_KEEP_BLOCKS), MAX_STEP_BLOCKS);
}
