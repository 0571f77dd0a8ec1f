import { setTimeout as sleep } from 'node:timers/promises';
import { percentile } from '#local-network/report.ts';
import type { LocalNetwork } from '#test/support/networks/local-network.ts';
import { table } from './table.ts';

/** Maximum heights per tx_hashes request. */
const MAX_HEIGHTS = 200;

/** A network's activity in one window. The times are intervals between blocks. */
export interface Intervals {
  readonly blocks: number;
  readonly transactions: number;
  readonly p50_ms: number;
  readonly p99_ms: number;
  readonly max_ms: number;
}

/** Measures block intervals over a window, using the block timestamps. */
export async function measureBlockIntervals(network: LocalNetwork, seconds: number): Promise<Intervals> {
  const first = await network.height(1);
  await sleep(seconds * 1_000);
  const last = await network.height(1);
  const blocks: { timestamp_ms: number; hashes: string[] }[] = [];
  for (let from = first; from <= last; from += MAX_HEIGHTS) {
    const to = Math.min(last, from + MAX_HEIGHTS - 1);
    blocks.push(...(await network.query<typeof blocks>(1, `/v1/query/tx_hashes?from=${from}&to=${to}`)));
  }
  const intervals = blocks.slice(1).map((block, index) => block.timestamp_ms - blocks[index]!.timestamp_ms);
  return {
    blocks: intervals.length,
    transactions: blocks.slice(1).reduce((sum, { hashes }) => sum + hashes.length, 0),
    p50_ms: percentile(intervals, 50),
    p99_ms: percentile(intervals, 99),
    max_ms: Math.max(...intervals),
  };
}

/** A table of windows, each with its name. */
export function formatIntervals(title: string, windows: readonly (readonly [string, Intervals])[]): string {
  return table(
    [title, 'blocks', 'transactions', 'p50', 'p99', 'max'],
    windows.map(([name, one]) => [name, one.blocks, one.transactions, one.p50_ms, one.p99_ms, one.max_ms]),
  );
}
