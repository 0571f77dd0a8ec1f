import type { RequestOf, ResponseOf, Route } from '#api/routes/route.ts';
import { api } from '../api.ts';
import { fillPage } from './fill-page.ts';
import { type RowOrder, readBack } from './read-back.ts';
import type { CursorPage, ListSource, Paging } from './source.ts';

/** The list of a route that takes `per_page`, `cursor` and `reverse`. */
export function routeSource<R extends Route, Row>(
  route: R,
  request: RequestOf<R>,
  rowsOf: (response: ResponseOf<R>) => readonly Row[],
): ListSource<Row> {
  return {
    key: `${route.path} ${JSON.stringify(request)}`,
    hasEnd: true,
    read: (paging) => readPage(route, { ...request!, ...paging }, rowsOf),
  };
}

/**
 * The list of a route that reads only forwards. Short pages are filled up.
 * @param toRequest gets `per_page` and `cursor`
 */
export function forwardSource<R extends Route, Row>(
  route: R,
  toRequest: (paging: Omit<Paging, 'reverse'>) => RequestOf<R>,
  rowsOf: (response: ResponseOf<R>) => readonly Row[],
  order: RowOrder<Row>,
): ListSource<Row> {
  const read = (paging: Paging) => readPage(route, toRequest(paging), rowsOf);
  return {
    key: `${route.path} ${JSON.stringify(toRequest({ per_page: 1, cursor: undefined }))}`,
    hasEnd: false,
    read: (paging) => (paging.reverse ? readBack(read, order, paging) : fillPage(paging.per_page, paging.cursor, read)),
  };
}

async function readPage<R extends Route, Row>(
  route: R,
  request: unknown,
  rowsOf: (response: ResponseOf<R>) => readonly Row[],
): Promise<CursorPage<Row>> {
  const response: ResponseOf<R> = await api.call(route, ...([request] as never));
  const { next_cursor, pruned_below } = response as Omit<CursorPage<Row>, 'rows'>;
  return { rows: rowsOf(response), next_cursor, pruned_below };
}
