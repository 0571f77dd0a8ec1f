import { CodedError, hasCode } from '#runtime/errors.ts';
import { listBalanceChanges } from '../routes/holders/balance-changes.ts';
import type { RequestOf, ResponseOf } from '../routes/route.ts';
import type { Connection, RequestOptions } from './connection.ts';

/**
 * Yields the pages of a list of balance changes, each from any URL that has its blocks. The first page fixes the last
 * block, so the list ends on a busy chain too, and a node that lags cannot end it early.
 * @throws HEIGHT_PRUNED, BLOCK_NOT_FOUND
 */
export async function* readChangePages(
  node: Connection,
  first: RequestOf<typeof listBalanceChanges>,
  options?: RequestOptions,
): AsyncGenerator<ResponseOf<typeof listBalanceChanges>, void> {
  for (let request = first; ;) {
    const read = (allow_pruned: boolean) => node.call(listBalanceChanges, { ...request, allow_pruned }, options);
    // Another URL may have the whole history.
    const page = await read(false).catch((error: unknown) => {
      if (first.allow_pruned && hasCode(error, 'HEIGHT_PRUNED')) return read(true);
      throw error;
    });
    const { next_cursor: cursor, to_height } = page;
    if (cursor !== undefined && cursor === request.cursor)
      throw new CodedError('NODE_ANSWER', `${node.url} returned the same page again`);
    yield page;
    if (cursor === undefined) return;
    request = { ...first, cursor, ...(first.height === undefined ? { to_height } : { height: to_height }) };
  }
}
