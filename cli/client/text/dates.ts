import { listBlocks } from '#api/routes/blocks.ts';
import { getGovernance } from '#api/routes/governance/governance.ts';
import {
  type ChainPace,
  earliestTimeMs,
  estimateTimeMs,
  formatEstimate,
  formatUtcMinute,
  measurePace,
  paceHeights,
} from '#api/text/height-dates.ts';
import { formatPeriod } from '#api/text/params.ts';
import { unlessUnavailable } from '#runtime/errors.ts';
import type { NodeClient } from '#sdk/node/node-client.ts';
import { note } from '../../terminal/terminal.ts';

/** A command works without dates, so it does not wait long for them. */
const LIMITS = { timeoutMs: 5_000, retries: 0 };
/** Not `1-200`, which is a height of another chain, nor one that has its date. */
const HEIGHT_IN_TEXT = /(?<=\b(?:height|block) )\d+\b(?!-| \(about)/g;

/** Writes a height, with its estimated date if it is in the future: `120 (about 2027-01-22 14:05 UTC)`. */
export type FormatHeight = (height: bigint | number) => string;

export async function readDates(client: Pick<NodeClient, 'call'>): Promise<FormatHeight> {
  return datesAt(await unlessUnavailable(readPace(client)));
}

/** As `readDates`, for a height that must not be missed. It adds the earliest time, if the node tells its fastest pace. */
export async function readDeadlines(client: Pick<NodeClient, 'call'>): Promise<FormatHeight> {
  const [pace, governance] = await Promise.all([
    unlessUnavailable(readPace(client)),
    unlessUnavailable(client.call(getGovernance, {}, LIMITS)),
  ]);
  return datesAt(pace, governance?.block_interval_ms);
}

/** Writes a number of blocks with the least time that they take, if the node tells: `345600 blocks (2 days)`. */
export async function readPeriods(client: Pick<NodeClient, 'call'>): Promise<(blocks: bigint) => string> {
  const intervalMs = (await unlessUnavailable(client.call(getGovernance, {}, LIMITS)))?.block_interval_ms;
  return (blocks) =>
    `${blocks} blocks${intervalMs && blocks > 0n ? ` (${formatPeriod(Number(blocks) * intervalMs)})` : ''}`;
}

function datesAt(pace: ChainPace | null, fastestMs?: number): FormatHeight {
  if (pace === null) return String;
  return (height) => {
    const timeMs = estimateTimeMs(height, pace, Date.now());
    if (timeMs === null) return String(height);
    const firstMs = fastestMs === undefined ? null : earliestTimeMs(height, pace, fastestMs);
    const earliest = firstMs === null ? '' : `; at the earliest ${formatUtcMinute(Math.min(firstMs, timeMs))}`;
    return `${height} (${formatEstimate(timeMs)}${earliest})`;
  };
}

/** Adds the date to each future `height N` or `block N` of a sentence. */
export function addDates(text: string, formatHeight: FormatHeight): string {
  return text.replace(HEIGHT_IN_TEXT, (height) => formatHeight(BigInt(height)));
}

/** As `addDates`. It asks the node only if the sentence names a height. */
export async function withDates(client: NodeClient, text: string): Promise<string> {
  return text.search(HEIGHT_IN_TEXT) < 0 ? text : addDates(text, await readDates(client));
}

export async function noteWithDates(client: NodeClient, text: string): Promise<void> {
  note(await withDates(client, text));
}

async function readPace(client: Pick<NodeClient, 'call'>): Promise<ChainPace | null> {
  const read = (depth: number) => client.call(listBlocks, { page: depth + 1, per_page: 1, sort: 'desc' }, LIMITS);
  const first = await read(0);
  const latest = first.blocks[0]?.height;
  if (latest === undefined) return null;
  const earlier = paceHeights(latest, first.pruned_below).slice(1);
  const pages = [first, ...(await Promise.all(earlier.map((height) => read(latest - height))))];
  // A new block shifts the pages, so two of them may have the same block.
  const times = new Map(pages.flatMap(({ blocks }) => blocks.map((one) => [one.height, one.timestamp_ms] as const)));
  return measurePace([...times].map(([height, timeMs]) => ({ height, timeMs })));
}
