/** The latest checkpoint, and what was committed since. */
export interface BalanceCheckpointBacklog {
  readonly accounts: number;
  /** The intervals since the last checkpoint that is kept. That one has 0. */
  readonly ordinal: number;
  readonly blocks: number;
  /** The number of changed balances. */
  readonly changes: number;
}

type BalanceCheckpointPlan =
  { readonly kind: 'wait'; readonly changes: number } | { readonly kind: 'write'; readonly ordinal: number };

/** The interval between checkpoints. It bounds what a start and `v_accounts` read. */
const CHANGES_PER_ACCOUNT = 2;
export const MIN_CHANGES = 20_000;
/** Under heavy load, the CPU time of checkpoints matters more than that of these reads. */
const BUSY = { changesPerBlock: 1_000, changesPerAccount: 8 };
/** One checkpoint in this many intervals is kept for queries of earlier heights. The others go when the next is complete. */
const KEPT_EVERY = 8;

/** Whether to write a checkpoint, or else after how many changes to decide again. */
export function planBalanceCheckpoint({
  accounts,
  ordinal,
  blocks,
  changes,
}: BalanceCheckpointBacklog): BalanceCheckpointPlan {
  const interval = Math.max(MIN_CHANGES, CHANGES_PER_ACCOUNT * accounts);
  const isBusy = changes >= BUSY.changesPerBlock * blocks;
  const due = Math.max(interval, isBusy ? BUSY.changesPerAccount * accounts : 0);
  if (changes < due) return { kind: 'wait', changes: Math.min(due - changes, interval) };
  const next = ordinal + Math.floor(changes / interval);
  return { kind: 'write', ordinal: next < KEPT_EVERY ? next : 0 };
}
