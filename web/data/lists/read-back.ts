import { CodedError } from '#runtime/errors.ts';
import type { CursorPage, Paging } from './source.ts';

/** The most rows that every route returns at once. */
const ROWS_PER_REQUEST = 100;
/** That reaches back from 5,000 rows into a list, which is 200 clicks on Next. */
const MAX_REQUESTS = 50;

/** How the rows of a list relate to its cursors. */
export interface RowOrder<Row> {
  /** The `next_cursor` of a page that ends with this row. */
  cursorOf(row: Row): string;
  /** Whether the first cursor is further down the list. Default: it is greater as text. */
  isAfter?(cursor: string, other: string): boolean;
}

/** The order of a history whose cursors are numbers with hyphens between them, such as `height-index`. */
export function isOlder(cursor: string, other: string): boolean {
  return cursor.localeCompare(other, 'en', { numeric: true }) < 0;
}

/** The page before a cursor, of a list that the node reads only forwards. @throws LIST_TOO_LONG */
export async function readBack<Row>(
  read: (paging: Paging) => Promise<CursorPage<Row>>,
  { cursorOf, isAfter = (cursor, other) => cursor > other }: RowOrder<Row>,
  { per_page, cursor: end }: Paging,
): Promise<CursorPage<Row>> {
  const isBefore = (cursor: string): boolean => end === undefined || !isAfter(cursor, end);
  let kept: Row[] = [];
  let cursor: string | undefined;
  for (let sent = 0; sent < MAX_REQUESTS; sent++) {
    const page = await read({ per_page: ROWS_PER_REQUEST, cursor });
    kept = [...kept, ...page.rows.filter((row) => isBefore(cursorOf(row)))].slice(-per_page - 1);
    cursor = page.next_cursor;
    if (cursor !== undefined && isBefore(cursor)) continue;
    const next_cursor = kept.length > per_page ? cursorOf(kept[0]!) : undefined;
    return { ...page, rows: kept.slice(-per_page).reverse(), next_cursor };
  }
  throw new CodedError('LIST_TOO_LONG', 'This page is too far down the list. Use the Back button, or the first page.');
}
