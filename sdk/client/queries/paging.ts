import * as z from 'zod';
import type { Connection, RequestOptions } from '../../../actors/pocket/api/client/connection.ts';
import { SAFE_PAGE_ITEMS } from '../../../actors/pocket/chain/transactions/page-limit.ts';
import { CodedError, hasCode } from '../../../runtime/errors.ts';
import type { HistoryOptions } from './options.ts';

/** The largest page size that a node allows. */
const PAGE_ITEMS = 1_000;

const cursorPageSchema = z.object({
  next_cursor: z.string().optional(),
  total_pages: z.int().default(1),
  pruned_below: z.int().optional(),
});

/** A route that returns a list in pages. */
export interface PagedRoute<T> {
  readonly path: string;
  readonly body: object;
  /** The field of the response that holds the items. */
  readonly field: string;
  readonly item: z.ZodType<T>;
}

/** Reads every page of a list. */
export async function readAllPages<T>(node: Connection, route: PagedRoute<T>, options?: RequestOptions): Promise<T[]> {
  const { path, body, field, item } = route;
  const schema = z.object({ total_pages: z.int(), [field]: z.array(item) });
  const all: T[] = [];
  for (let page = 1; ; page++) {
    const answer = await node.requestJson(path, { ...body, page, per_page: PAGE_ITEMS }, schema, options);
    const items = answer[field] as T[];
    all.push(...items);
    if (items.length === 0 || page >= (answer.total_pages as number)) return all;
  }
}

/**
 * Yields the items of a list that is paged by cursor. A page is requested when the previous one is used up.
 * @throws HEIGHT_PRUNED after the last item that a pruned node has
 */
export async function* followCursor<T>(
  node: Connection,
  { path, body, field, item }: PagedRoute<T>,
  options: HistoryOptions = {},
): AsyncGenerator<T, void> {
  const schema = cursorPageSchema.and(z.object({ [field]: z.array(item) }));
  for (let cursor: string | undefined; ; ) {
    const page = await readCursorPage(node, path, { ...body, cursor }, schema, options);
    yield* page[field] as T[];
    if (page.next_cursor === undefined) return checkComplete(node, page, cursor === undefined, options);
    if (page.next_cursor === cursor)
      throw new CodedError('NODE_ANSWER', `${node.url}${path} returned the same page again`);
    cursor = page.next_cursor;
  }
}

/** Reads one page of a list that is paged by cursor. It is shorter than requested if its transactions are very large. */
export async function readCursorPage<T>(
  node: Connection,
  path: string,
  body: object,
  schema: z.ZodType<T>,
  options?: RequestOptions,
): Promise<T> {
  try {
    return await node.requestJson(path, body, schema, options);
  } catch (error) {
    if (!hasCode(error, 'PAGE_TOO_LARGE')) throw error;
    return node.requestJson(path, { ...body, per_page: SAFE_PAGE_ITEMS }, schema, options);
  }
}

function checkComplete(
  { url }: Connection,
  { total_pages, pruned_below }: z.infer<typeof cursorPageSchema>,
  isFirstPage: boolean,
  { allowPruned }: HistoryOptions,
): void {
  if (isFirstPage && total_pages > 1)
    throw new CodedError('NODE_ANSWER', `${url} returns no cursor for the rest. Use a node of version 0.5 or later`);
  if (pruned_below === undefined || allowPruned) return;
  const message = `${url} does not have the history below height ${pruned_below}. Use an archive node, or set allowPruned.`;
  throw new CodedError('HEIGHT_PRUNED', message, { prunedBelow: BigInt(pruned_below) });
}
