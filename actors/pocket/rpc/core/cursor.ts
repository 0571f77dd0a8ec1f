import { max, min } from '#chain/encoding/bigint.ts';
import { CodedError } from '#runtime/errors.ts';
import { rangeOf } from './paging.ts';

/**
 * A cursor is the key of an item, and names the gap after that item. A page holds the items after the gap, or in
 * reverse those before it, which include that item. So items that come and go shift nothing.
 */

/** The key of an item in a history. */
export interface Position {
  readonly height: bigint;
  /** The index of a transaction in its block; 0 for a balance. */
  readonly index: number;
}

export interface CursorRequest {
  readonly page: number;
  readonly per_page: number;
  readonly cursor?: string | undefined;
  readonly reverse?: boolean | undefined;
}

/** The rows to read for a page. One more than its size shows whether more follow. */
export interface CursorRange<Key = string> {
  readonly offset: number;
  readonly limit: number;
  readonly cursor: Key | undefined;
  readonly isReversed: boolean;
}

export function keyRangeOf(request: CursorRequest): CursorRange {
  const { per_page, cursor, reverse = false } = request;
  return { offset: rangeOf(request).offset, limit: per_page + 1, cursor, isReversed: reverse };
}

/** The same for a history. */
export function cursorRangeOf(request: CursorRequest): CursorRange<Position> {
  const [height, index] = request.cursor?.split('-') ?? [];
  const cursor = height === undefined ? undefined : { height: BigInt(height), index: Number(index) };
  return { ...keyRangeOf(request), cursor };
}

/** Splits the rows of a range into a page and, if more follow, its cursor. */
export function cutRows<Row>(
  rows: readonly Row[],
  { limit, isReversed }: Pick<CursorRange, 'limit' | 'isReversed'>,
  keyOf: (row: Row) => string,
): { items: Row[]; next_cursor?: string } {
  const items = rows.slice(0, limit - 1);
  if (rows.length < limit) return { items };
  return { items, next_cursor: keyOf(rows[isReversed ? limit - 1 : limit - 2]!) };
}

/** The same for a history. */
export function cutPage<Row extends { readonly height: bigint | number; readonly index?: number }>(
  rows: readonly Row[],
  range: CursorRange<unknown>,
): { items: Row[]; next_cursor?: string } {
  return cutRows(rows, range, ({ height, index = 0 }) => `${height}-${index}`);
}

/** The cursor of a list whose keys are whole numbers. @throws INVALID_REQUEST */
export function parseNumberCursor(cursor: string | undefined): bigint | undefined {
  if (cursor === undefined) return undefined;
  if (/^\d{1,16}$/.test(cursor)) return BigInt(cursor);
  throw new CodedError('INVALID_REQUEST', 'cursor: must be the next_cursor of an earlier response');
}

/**
 * The page of a list whose keys are all numbers from `first` to `last`. It is empty if `low` is above `high`.
 * @throws INVALID_REQUEST
 */
export function numberRangeOf(
  request: CursorRequest & { readonly sort: 'asc' | 'desc' },
  first: bigint,
  last: bigint,
): { low: bigint; high: bigint; sort: 'asc' | 'desc'; next_cursor?: string } {
  const { offset, isReversed } = keyRangeOf(request);
  const cursor = parseNumberCursor(request.cursor);
  const [skipped, others, own] = [BigInt(offset), BigInt(request.per_page - 1), isReversed ? 0n : 1n];
  if ((request.sort === 'asc') !== isReversed) {
    const low = max(first, cursor === undefined ? first : cursor + own) + skipped;
    const high = min(last, low + others);
    return { low, high, sort: 'asc', ...(high < last && { next_cursor: String(high + 1n - own) }) };
  }
  const high = min(last, cursor === undefined ? last : cursor - own) - skipped;
  const low = max(first, high - others);
  return { low, high, sort: 'desc', ...(low > first && { next_cursor: String(low - 1n + own) }) };
}
