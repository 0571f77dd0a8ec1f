import { CodedError } from '#runtime/errors.ts';
import { useLoaded } from '../api.ts';
import { refreshCount } from '../live.ts';
import { currentRoute } from '../location.ts';
import type { QueryState } from '../query.ts';
import { formatPlace, type Place, parsePlace } from './place.ts';
import { sliceRows } from './slice-rows.ts';
import type { CursorPage, ListSource } from './source.ts';

const PER_PAGE = 25;
/** The most that every route returns at once. */
const MAX_PER_PAGE = 100;

/** The page of a list that the URL selects. `List` shows it. */
export interface ListState<Row> {
  /** The parameter of the URL that holds its place. Each list of a view has its own. */
  readonly name: string;
  readonly place: Place;
  readonly hasEnd: boolean;
  /** The rows are in the order of the list. */
  readonly query: QueryState<CursorPage<Row>>;
}

interface ListOptions {
  readonly perPage?: number;
  /** The page is read again when it changes. Default: with each block. */
  readonly refreshKey?: unknown;
}

/** A list that the node serves. */
export function useList<Row>(name: string, source: ListSource<Row>, options: ListOptions = {}): ListState<Row> {
  const { perPage, refreshKey = refreshCount.value } = options;
  const per_page = pageSize(perPage);
  const place = parsePlace(currentRoute.value.params[name]);
  const load = async (): Promise<CursorPage<Row>> => {
    if (place.side === 'after') return source.read({ per_page, cursor: place.cursor });
    const page = await source.read({ per_page, cursor: place.cursor, reverse: true });
    return { ...page, rows: page.rows.toReversed() };
  };
  const query = useLoaded(`${source.key} ${per_page} ${formatPlace(place)}`, load, refreshKey);
  return { name, place, hasEnd: source.hasEnd, query };
}

/** A list whose rows the page has, for example because it sorts them itself. */
export function listOf<Row>(
  name: string,
  rows: readonly Row[],
  keyOf: (row: Row) => string,
  perPage?: number,
): ListState<Row> {
  const place = parsePlace(currentRoute.value.params[name]);
  const value = sliceRows(rows, keyOf, place, pageSize(perPage));
  const error = value ? undefined : new CodedError('LIST_CHANGED', 'The list has changed. Go to its first page.');
  return { name, place, hasEnd: true, query: { value, error } };
}

/** The parameter `rows` of the URL replaces the size of a view's pages. */
function pageSize(usual = PER_PAGE): number {
  const wanted = Number(currentRoute.value.params.rows);
  return Number.isInteger(wanted) && wanted > 0 ? Math.min(wanted, MAX_PER_PAGE) : usual;
}

/** Whether a list may be left out: it is on its first page, which is loading or is all of an empty list. */
export function isBlank({ place, query: { value, error } }: ListState<unknown>): boolean {
  if (formatPlace(place) !== '') return false;
  return value === undefined ? error === undefined : value.rows.length === 0 && value.next_cursor === undefined;
}
