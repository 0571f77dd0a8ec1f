/**
 * Estimates when a height will be reached. The pace is measured, because an idle chain makes blocks more slowly than
 * a busy one, and neither keeps exactly to the intervals of its genesis file.
 */
import { EARLY_BLOCKS } from '#chain/consensus/early-blocks.ts';

export interface BlockTime {
  readonly height: number;
  readonly timeMs: number;
}

/** The latest block, and the usual time between blocks. */
export interface ChainPace extends BlockTime {
  readonly intervalMs: number;
}

/** Their median ignores two outages or bursts of load. */
const SPANS = 5;
/** About a day, so that a far date follows the chain's usual load and not that of this minute. */
const MEASURED_BLOCKS = 100_000;
/** The default `empty_block_interval_ms`, for a chain that is too young to measure. */
const ASSUMED_INTERVAL_MS = 1_000;
const HOUR_MS = 3_600_000;
const LAST_DATE_MS = Date.UTC(9999, 0);

/** The heights whose times `measurePace` should get: at most six. @param oldest the node's first block */
export function paceHeights(latest: number, oldest = 1): number[] {
  const blocks = Math.max(0, Math.min(MEASURED_BLOCKS, latest - Math.max(1, oldest)));
  return [...new Set(Array.from({ length: SPANS + 1 }, (_, span) => latest - Math.round((blocks * span) / SPANS)))];
}

/** @param blocks at least the latest one, each once, in any order */
export function measurePace(blocks: readonly BlockTime[]): ChainPace {
  const sorted = [...blocks].sort((a, b) => a.height - b.height);
  // The genesis time can be long before the first block.
  const made = sorted.filter(({ height }) => height > 0);
  const intervals = made
    .slice(1)
    .map(({ height, timeMs }, index) => (timeMs - made[index]!.timeMs) / (height - made[index]!.height))
    .sort((a, b) => a - b);
  return { ...sorted.at(-1)!, intervalMs: intervals[(intervals.length - 1) >> 1] ?? ASSUMED_INTERVAL_MS };
}

/** A chain that has stopped is assumed to resume now. Null if the height is reached, or thousands of years away. */
export function estimateTimeMs(height: bigint | number, pace: ChainPace, nowMs: number): number | null {
  const blocks = Number(height) - pace.height;
  const timeMs = Math.round(Math.max(pace.timeMs, nowMs - pace.intervalMs) + blocks * pace.intervalMs);
  return blocks > 0 && timeMs < LAST_DATE_MS ? timeMs : null;
}

/** The time of a height if every block from now on comes as fast as it can. @param intervalMs `block_interval_ms` */
export function earliestTimeMs(height: bigint | number, latest: BlockTime, intervalMs: number): number | null {
  const steadyMs = estimateTimeMs(height, { ...latest, intervalMs }, latest.timeMs);
  return steadyMs && Math.max(latest.timeMs, steadyMs - EARLY_BLOCKS * intervalMs);
}

/** An estimate's error grows with its distance. So it has minutes for two hours, hours for a day, and then no time. */
export function roundEstimate(timeMs: number, nowMs: number): { atMs: number; hasTime: boolean } {
  const hours = (timeMs - nowMs) / HOUR_MS;
  return { atMs: hours < 2 ? timeMs : Math.round(timeMs / HOUR_MS) * HOUR_MS, hasTime: hours < 24 };
}

/** `about 2027-01-22 14:05 UTC`, `about 2027-01-22 14:00 UTC` or `about 2027-01-22` */
export function formatEstimate(timeMs: number, nowMs = Date.now()): string {
  const { atMs, hasTime } = roundEstimate(timeMs, nowMs);
  return `about ${hasTime ? formatUtcMinute(atMs) : new Date(atMs).toISOString().slice(0, 10)}`;
}

export function formatUtcMinute(timeMs: number): string {
  return `${new Date(timeMs).toISOString().slice(0, 16).replace('T', ' ')} UTC`;
}
