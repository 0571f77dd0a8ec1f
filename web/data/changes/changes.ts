import { CSV_HEADER, toCsvLine } from '#api/client/balance-changes-csv.ts';
import type { BalanceEntry, listBalanceChanges } from '#api/routes/holders/balance-changes.ts';
import type { RequestOf } from '#api/routes/route.ts';
import { CodedError } from '#runtime/errors.ts';
import type { Params } from '../route.ts';

export type ChangeRequest = RequestOf<typeof listBalanceChanges>;

const DAY_MS = 86_400_000;
/** The browser holds the whole file: about 30 MB with 1,000 rows on each page. */
const MAX_CSV_PAGES = 100;

/**
 * The request for the filters in a URL, which the node validates. `from` and `to` are days in UTC, both included.
 * @param address empty for all accounts
 * @param latestMs the time of the latest block. The node refuses later times
 * @returns null if no block can match
 */
export function toChangeRequest(address: string, params: Params, latestMs: number): ChangeRequest | null {
  const { reason, type, direction, sort, from, to } = params;
  const fromMs = from ? Math.max(0, Date.parse(from)) : 0;
  const toMs = to ? Date.parse(to) + DAY_MS : Number.POSITIVE_INFINITY;
  if (fromMs > latestMs || toMs <= fromMs) return null;
  return {
    ...({ reason, type, direction, sort } as ChangeRequest),
    address: address || undefined,
    from_time_ms: from ? fromMs : undefined,
    to_time_ms: toMs > latestMs ? undefined : toMs,
    allow_pruned: true,
  };
}

/**
 * The lines of a CSV file, and the first block if the node lacks earlier ones that were asked for. A long file is refused,
 * because a cut one would look complete.
 * @throws PAGE_TOO_LARGE
 */
export async function collectCsv(
  pages: AsyncIterable<{ readonly changes: readonly BalanceEntry[]; readonly pruned_below?: number | undefined }>,
  formatAddress: (hex: string) => string,
  onProgress: (rows: number) => void,
): Promise<{ lines: string[]; prunedBelow: number | undefined }> {
  const lines = [`${CSV_HEADER}\n`];
  let count = 0;
  let prunedBelow: number | undefined;
  for await (const { changes, pruned_below } of pages) {
    prunedBelow = pruned_below ?? prunedBelow;
    if (++count > MAX_CSV_PAGES)
      throw new CodedError(
        'PAGE_TOO_LARGE',
        'This history is too long for the browser. Choose fewer days, or export it with the command line.',
      );
    lines.push(...changes.map((change) => `${toCsvLine(change, formatAddress)}\n`));
    onProgress(lines.length - 1);
  }
  return { lines, prunedBelow };
}
