import { rangeOf } from './paging.ts';

/** The last item of a page. The next page starts below it, so new blocks shift nothing. */
export interface Position {
  readonly height: bigint;
  /** The index of a transaction in its block; 0 for a balance. */
  readonly index: number;
}

export interface CursorRequest {
  readonly page: number;
  readonly per_page: number;
  readonly cursor?: string | undefined;
}

/** The rows to read for a page. One more than its size shows whether more follow. */
export function cursorRangeOf(request: CursorRequest): { offset: number; limit: number; cursor: Position | undefined } {
  const [height, index] = request.cursor?.split('-') ?? [];
  const cursor = height === undefined ? undefined : { height: BigInt(height), index: Number(index) };
  return { offset: rangeOf(request).offset, limit: request.per_page + 1, cursor };
}

/** Splits those rows into a page and, if more follow, its cursor. */
export function cutPage<Row extends { readonly height: bigint | number; readonly index?: number }>(
  rows: readonly Row[],
  perPage: number,
): { items: Row[]; next_cursor?: string } {
  const items = rows.slice(0, perPage);
  if (rows.length <= perPage) return { items };
  const { height, index = 0 } = items.at(-1)!;
  return { items, next_cursor: `${height}-${index}` };
}
