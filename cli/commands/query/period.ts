import { InvalidArgumentError } from 'commander';
import * as z from 'zod';
import { getHealth } from '#api/routes/node.ts';
import type { NodeClient } from '#sdk/node/node-client.ts';
import { note, usageError } from '../../terminal/terminal.ts';

const DAY_MS = 86_400_000;

export interface PeriodFlags {
  fromHeight?: number;
  toHeight?: number;
  fromTime?: string;
  toTime?: string;
}

/** `Date.parse` alone would accept 30 February, and read a time without a zone as local. */
export function checkTime(text: string): string {
  const isValid = z.union([z.iso.date(), z.iso.datetime({ offset: true })]).safeParse(text).success;
  if (isValid && Date.parse(text) >= 0) return text;
  throw new InvalidArgumentError('Expected a date such as 2026-01-31, or a time such as 2026-01-31T12:00:00Z.');
}

/**
 * The times of a statement. Its end is excluded, unless it is the date on which the statement begins.
 * @throws USAGE if it ends before it begins
 */
export async function resolvePeriod(
  client: NodeClient,
  { fromHeight = 0, toHeight, fromTime, toTime }: PeriodFlags,
): Promise<{ from_time_ms?: number; to_time_ms?: number }> {
  // A script that polls for new blocks asks for such a range.
  if (toHeight && fromHeight > toHeight) note('warning: --from-height is above --to-height, so no block is selected');
  const from = fromTime === undefined ? {} : { from_time_ms: Date.parse(fromTime) };
  if (toTime === undefined) return from;
  const [fromMs, toMs, isDate] = [from.from_time_ms ?? -1, Date.parse(toTime), !toTime.includes('T')];
  if (isDate && toMs <= fromMs && fromMs < toMs + DAY_MS) {
    // The node refuses an end that has not passed.
    if (Date.parse((await client.call(getHealth)).block_time) >= toMs + DAY_MS)
      return { ...from, to_time_ms: toMs + DAY_MS };
    note(`${toTime} has not ended on the chain, so more changes may follow`);
    return from;
  }
  if (fromMs > toMs) throw usageError('--from-time is after --to-time. Swap them');
  if (fromMs === toMs) note('warning: --from-time equals --to-time, so no block is selected');
  if (isDate) note(`the statement ends before ${toTime}. To include that day, name the next one`);
  return { ...from, to_time_ms: toMs };
}
