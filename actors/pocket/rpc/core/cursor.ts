import * as z from 'zod';

/** The last item of a page. The next page starts below it, so new blocks shift nothing. */
export interface Position {
  readonly height: bigint;
  /** The index of a transaction in its block; 0 for a balance. */
  readonly index: number;
}

/** Clients treat a cursor as opaque. It depends only on the chain, so it is valid on every node. */
export const cursorField = z
  .string()
  .regex(/^\d{1,15}-\d{1,8}$/, 'must be the next_cursor of an earlier response')
  .transform((text): Position => {
    const [height, index] = text.split('-');
    return { height: BigInt(height!), index: Number(index) };
  })
  .meta({
    type: 'string',
    description: 'The `next_cursor` of the previous page. Unlike `page`, it reaches the whole history.',
  });

/** Splits rows that were read with a limit of `perPage + 1` into a page and, if more follow, its cursor. */
export function cutPage<Row extends { readonly height: bigint | number; readonly index?: number }>(
  rows: readonly Row[],
  perPage: number,
): { items: Row[]; next_cursor?: string } {
  const items = rows.slice(0, perPage);
  if (rows.length <= perPage) return { items };
  const { height, index = 0 } = items.at(-1)!;
  return { items, next_cursor: `${height}-${index}` };
}
