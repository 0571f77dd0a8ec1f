import type { NodeEvent } from '#api/routes/events.ts';
import type { Serializable } from '../json.ts';

/** Number of blocks over which throughput and block interval are averaged. */
export const PACE_BLOCKS = 10;

export interface PaceBlock {
  readonly height: bigint;
  readonly timestamp_ms: bigint;
  readonly transactions: number;
}

/** The latest commit that this node saw. */
export interface LastCommit {
  readonly height: bigint;
  /** When the node learned of it, in ms since the epoch. */
  readonly seenAtMs: number;
  /** False if the block may have been committed long before that: after a restart of the API, or during sync. */
  readonly isLive: boolean;
}

export type Pace = Pick<Serializable<NodeEvent>, 'transactions_per_s' | 'block_interval_ms' | 'commit_ms'>;

/** @param latest up to PACE_BLOCKS consecutive blocks, newest first */
export function measurePace(latest: readonly PaceBlock[], commit: LastCommit, nowMs: number): Pace {
  // The genesis timestamp is arbitrary.
  const blocks = latest.filter(({ height }) => height > 0n);
  const committed = commit.isLive ? blocks.find(({ height }) => height === commit.height) : undefined;
  const commitMs = committed === undefined ? null : Math.max(0, commit.seenAtMs - Number(committed.timestamp_ms));
  const spanMs = Number((blocks[0]?.timestamp_ms ?? 0n) - (blocks.at(-1)?.timestamp_ms ?? 0n));
  if (spanMs <= 0) return { transactions_per_s: null, block_interval_ms: null, commit_ms: commitMs };
  // The oldest block only marks the start of the span.
  const transactions = blocks.slice(0, -1).reduce((sum, block) => sum + block.transactions, 0);
  // A halted chain must not keep showing its last throughput.
  const isHalted = nowMs - commit.seenAtMs > Math.max(spanMs, 1_000);
  return {
    transactions_per_s: isHalted ? 0 : Math.round((transactions * 10_000) / spanMs) / 10,
    block_interval_ms: Math.round(spanMs / (blocks.length - 1)),
    commit_ms: commitMs,
  };
}
