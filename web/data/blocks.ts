import type { BlockSummary } from '#api/routes/blocks.ts';
import type { ActivityPeriod } from '#api/routes/holders/explorer.ts';
import { measurePace } from '#api/text/height-dates.ts';

/** Number of recent blocks that the page keeps. */
export const KEPT_BLOCKS = 60;
/** Extra blocks per request: the known tip, whose signers were provisional, and blocks committed in the meantime. */
const OVERLAP = 3;

/**
 * Brings the list of recent blocks up to date. Lists are newest first.
 * @param tip the highest height that a live event reported
 * @param fetchLatest requests the latest blocks
 */
export async function refreshBlocks(
  known: readonly BlockSummary[],
  tip: number,
  fetchLatest: (count: number) => Promise<readonly BlockSummary[]>,
): Promise<readonly BlockSummary[]> {
  const count = known.length === 0 ? KEPT_BLOCKS : Math.max(0, tip - known[0]!.height) + OVERLAP;
  if (count >= KEPT_BLOCKS) return fetchLatest(KEPT_BLOCKS);
  const fresh = await fetchLatest(count);
  const joint = known.findIndex(({ hash }) => hash === fresh.at(-1)?.hash);
  // No common block: more blocks arrived than expected, or the chain was rolled back or replaced.
  if (joint < 0) return fetchLatest(KEPT_BLOCKS);
  return [...fresh, ...known.slice(joint + 1)].slice(0, KEPT_BLOCKS);
}

/** `none`: the validator was not in the set, or the block's signers are not final yet. */
export type Participation = 'proposed' | 'signed' | 'missed' | 'none';

export function getParticipation(address: string, { proposer, signers, missed }: BlockSummary): Participation {
  if (missed?.includes(address)) return 'missed';
  if (proposer === address) return 'proposed';
  return signers.includes(address) ? 'signed' : 'none';
}

/** The share that a validator signed of the blocks with final signers that it had to sign; null if there are none. */
export function getSignedShare(address: string, blocks: readonly BlockSummary[]): number | null {
  const signed = blocks.filter(({ signers, missed }) => missed !== null && signers.includes(address)).length;
  const due = signed + blocks.filter(({ missed }) => missed?.includes(address)).length;
  return due === 0 ? null : signed / due;
}

/** Among fewer periods, one outage could decide the median. */
const MIN_PERIODS = 5;

/** The usual time between blocks: in these consecutive periods, or on a young or restarted chain among the recent blocks. */
export function measureIntervalMs(
  periods: readonly Pick<ActivityPeriod, 'blocks' | 'duration_ms'>[],
  recent: readonly Pick<BlockSummary, 'height' | 'timestamp_ms'>[],
): number {
  if (periods.length < MIN_PERIODS)
    return measurePace(recent.map(({ height, timestamp_ms }) => ({ height, timeMs: timestamp_ms }))).intervalMs;
  const ends = [{ height: 1, timeMs: 0 }];
  for (const { blocks, duration_ms } of periods) {
    const { height, timeMs } = ends.at(-1)!;
    ends.push({ height: height + blocks, timeMs: timeMs + duration_ms });
  }
  return measurePace(ends).intervalMs;
}
