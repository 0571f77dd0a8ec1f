import type { CursorPage } from './source.ts';

/** The requests for one page. The user decides whether a longer search goes on. */
const MAX_REQUESTS = 10;

/**
 * Joins the pages of a filtered list, which can be short or empty, until there are `size` rows.
 * @param arrange can merge rows of different pages
 */
export async function fillPage<Page extends CursorPage<unknown>>(
  size: number,
  cursor: string | undefined,
  read: (paging: { per_page: number; cursor: string | undefined }) => Promise<Page>,
  arrange = (rows: Page['rows']): Page['rows'] => rows,
): Promise<Page> {
  let page = await read({ per_page: size, cursor });
  for (let sent = 1; sent < MAX_REQUESTS && page.rows.length < size && page.next_cursor !== undefined; sent++) {
    const next = await read({ per_page: size - page.rows.length, cursor: page.next_cursor });
    page = { ...next, rows: arrange([...page.rows, ...next.rows]) };
  }
  return page;
}
