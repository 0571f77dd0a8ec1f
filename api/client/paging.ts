import { SAFE_PAGE_ITEMS } from '#chain/transactions/page-limit.ts';
import { CodedError, hasCode } from '#runtime/errors.ts';
import type { RequestOf, ResponseOf, Route, Schema } from '../routes/route.ts';
import type { CallOptions, Connection } from './connection.ts';

/** The largest page size that a node allows. */
const PAGE_ITEMS = 1_000;

type NumberedRoute = Route<Schema, Schema<unknown, { readonly total_pages: number }>>;

interface CursorPage {
  readonly next_cursor?: string | undefined;
  readonly pruned_below?: number | bigint | undefined;
}

type CursorRoute = Route<Schema, Schema<unknown, CursorPage>>;

export interface PageOptions extends CallOptions {
  /** Later pages are left out. Default: no limit. */
  readonly maxPages?: number | undefined;
}

export interface CursorOptions extends CallOptions {
  /** Ends without an error where the node's history ends, if it was pruned or started from a snapshot. */
  readonly allowPruned?: boolean | undefined;
  /** The caller needs no item below this height. */
  readonly lowestHeight?: bigint | undefined;
}

/** Reads one page of a list. It is shorter than requested if its transactions are very large. */
export async function readCursorPage<R extends Route<Schema>>(
  node: Connection,
  route: R,
  request: RequestOf<R>,
  options: CursorOptions = {},
): Promise<ResponseOf<R>> {
  // A node that has not reached a history's cursor would skip the items in between.
  const [, height] = /^(\d+)-\d+$/.exec((request as { cursor?: string }).cursor ?? '') ?? [];
  const isMissing = (result: unknown): boolean => endsEarly(Object(result), options);
  const atCursor = { isMissing, ...options, ...(height !== undefined && { requiredHeight: BigInt(height) }) };
  try {
    return await callWith(node, route, request, {}, atCursor);
  } catch (error) {
    if (!hasCode(error, 'PAGE_TOO_LARGE')) throw error;
    return callWith(node, route, request, { per_page: SAFE_PAGE_ITEMS }, atCursor);
  }
}

/**
 * Reads every page of a numbered list. If the route takes a height, all pages are read at the same one, so that
 * neither a new block nor another node can shift them.
 * @param itemsOf selects the items of a page
 */
export async function readAllPages<R extends NumberedRoute, Item>(
  node: Connection,
  route: R,
  request: RequestOf<R>,
  itemsOf: (page: ResponseOf<R>) => readonly Item[],
  options?: PageOptions,
): Promise<Item[]> {
  const { height, per_page = PAGE_ITEMS } = request as { height?: number | bigint; per_page?: number };
  const isAtLatest = height === undefined && 'height' in ((route.request as { shape?: object }).shape ?? {});
  const all: Item[] = [];
  for (let page = 1; ; page++) {
    const response = await callWith(node, route, request, { page, per_page }, options);
    const { total_pages } = response as { total_pages: number };
    if (isAtLatest && total_pages > 1) {
      const latest = await node.height(options);
      if (latest > 0n) return readAllPages(node, route, { ...request!, height: latest }, itemsOf, options);
    }
    const items = itemsOf(response);
    all.push(...items);
    if (items.length === 0 || page >= total_pages || page === options?.maxPages) return all;
  }
}

/**
 * Yields the items of a list that is paged by cursor, from the request's cursor on. A page is requested when the
 * previous one is used up.
 * @throws HEIGHT_PRUNED after the last item that a pruned node has
 */
export async function* followCursor<R extends CursorRoute, Item>(
  node: Connection,
  route: R,
  request: RequestOf<R>,
  itemsOf: (page: ResponseOf<R>) => readonly Item[],
  options: CursorOptions = {},
): AsyncGenerator<Item, void> {
  for (let { cursor } = request as { cursor?: string | undefined }; ;) {
    const response = await readCursorPage(node, route, { ...request!, cursor }, options);
    yield* itemsOf(response);
    const page = response as CursorPage;
    if (page.next_cursor === undefined) return checkUnpruned(node, page, options);
    if (page.next_cursor === cursor)
      throw new CodedError('NODE_ANSWER', `${node.url}${route.path} returned the same page again`);
    cursor = page.next_cursor;
  }
}

function callWith<R extends Route<Schema>>(
  node: Connection,
  route: R,
  request: RequestOf<R>,
  paging: object,
  options: CallOptions | undefined,
): Promise<ResponseOf<R>> {
  return node.call<Route<Schema<object>>>(route as Route<Schema<object>>, { ...request!, ...paging }, options);
}

function endsEarly({ next_cursor, pruned_below = 0 }: CursorPage, { lowestHeight = 0n }: CursorOptions): boolean {
  return next_cursor === undefined && pruned_below > lowestHeight;
}

function checkUnpruned({ url }: Connection, { pruned_below = 0 }: CursorPage, options: CursorOptions): void {
  if (options.allowPruned || !endsEarly({ pruned_below }, options)) return;
  const message = `${url} does not have the history below height ${pruned_below}. Use an archive node, or set allowPruned.`;
  throw new CodedError('HEIGHT_PRUNED', message, { prunedBelow: BigInt(pruned_below) });
}
