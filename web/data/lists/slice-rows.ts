import type { Place } from './place.ts';
import type { CursorPage } from './source.ts';

/**
 * A page of rows that the browser has. A cursor is a row's key. Undefined if that row has left the list. If the rows
 * are sorted by a changing value, such as stake, one can still move between pages.
 */
export function sliceRows<Row>(
  rows: readonly Row[],
  keyOf: (row: Row) => string,
  { side, cursor }: Place,
  size: number,
): CursorPage<Row> | undefined {
  const edge = side === 'after' ? 0 : rows.length;
  const gap = cursor === undefined ? edge : rows.findIndex((row) => keyOf(row) === cursor) + 1;
  if (cursor !== undefined && gap === 0) return undefined;
  const [start, end] = side === 'after' ? [gap, gap + size] : [Math.max(0, gap - size), gap];
  const reached = side === 'after' ? end : start;
  const hasMore = reached > 0 && reached < rows.length;
  return { rows: rows.slice(start, end), next_cursor: hasMore ? keyOf(rows[reached - 1]!) : undefined };
}
