import { CSV_HEADER, toCsvLine } from '#api/client/balance-changes-csv.ts';
import type { BalanceEntry, listBalanceChanges } from '#api/routes/holders/balance-changes.ts';
import type { RequestOf } from '#api/routes/route.ts';
import { HEX_ADDRESS } from '#chain/encoding/address-text.ts';
import { normalizeHex } from '#chain/encoding/hex.ts';
import { CodedError } from '#runtime/errors.ts';
import type { Params } from '../route.ts';

export type ChangeRequest = RequestOf<typeof listBalanceChanges>;

const DAY_MS = 86_400_000;
/** The browser holds the whole file: about 75 MB. */
export const MAX_CSV_ROWS = 250_000;
/** A filter can leave pages empty. These search at least two million rows. */
const MAX_CSV_PAGES = 1_000;

/**
 * The request for the filters in a URL, which the node validates. `from` and `to` are days in UTC, both included.
 * @param address empty for all accounts
 * @param latestMs the time of the latest block. The node refuses later times
 * @param prefix of the network's addresses. A counterparty in another form is an account of another chain
 * @returns null if no block can match
 */
export function toChangeRequest(
  address: string,
  params: Params,
  latestMs: number,
  prefix: string,
): ChangeRequest | null {
  const { reason, type, direction, sort, memo, from, to } = params;
  const party = params.counterparty?.trim() || undefined;
  const isOwn =
    party !== undefined && (HEX_ADDRESS.test(normalizeHex(party)) || party.toLowerCase().startsWith(`${prefix}1`));
  const fromMs = from ? Math.max(0, Date.parse(from)) : 0;
  const toMs = to ? Date.parse(to) + DAY_MS : Number.POSITIVE_INFINITY;
  if (fromMs > latestMs || toMs <= fromMs) return null;
  return {
    ...({ reason, type, direction, sort, memo } as ChangeRequest),
    ...(address === '' ? { with_opening_balances: true } : { address }),
    ...(isOwn ? { counterparty: party } : { foreign_address: party }),
    from_time_ms: from ? fromMs : undefined,
    to_time_ms: toMs > latestMs ? undefined : toMs,
    allow_pruned: true,
  };
}

/** Whether a request leaves out changes of its blocks. */
export function isFiltered({ reason, type, direction, counterparty, foreign_address, memo }: ChangeRequest): boolean {
  return (reason ?? type ?? direction ?? counterparty ?? foreign_address ?? memo) !== undefined;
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
    if (++count > MAX_CSV_PAGES || lines.length - 1 + changes.length > MAX_CSV_ROWS)
      throw new CodedError(
        'PAGE_TOO_LARGE',
        'This history is too long for the browser. Choose fewer days, or export it with the command line.',
      );
    lines.push(...changes.map((change) => `${toCsvLine(change, formatAddress)}\n`));
    onProgress(lines.length - 1);
  }
  return { lines, prunedBelow };
}
