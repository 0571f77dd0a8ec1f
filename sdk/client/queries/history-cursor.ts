import { checkArgument } from '#api/client/errors.ts';

/** A transaction, its event, or a balance. */
export interface HistoryItem {
  readonly height: bigint;
  readonly index?: number;
}

/** The position of an item in an account's history, as text to store. It is valid on every node of the network. */
export function historyCursor({ height, index = 0 }: HistoryItem): string {
  return `${height}-${index}`;
}

/** @throws ARGUMENT_INVALID */
export function parseCursor(name: string, cursor: string): Required<HistoryItem> {
  checkArgument(/^\d{1,15}-\d{1,8}$/.test(cursor), name, 'a result of historyCursor');
  const [height, index] = cursor.split('-');
  return { height: BigInt(height!), index: Number(index) };
}

/** Yields the items of a history, newest first, while they are newer than the cursor. */
export async function* newerThan<Item extends HistoryItem>(
  items: AsyncIterable<Item>,
  cursor: string | undefined,
): AsyncGenerator<Item, void> {
  const end = cursor === undefined ? { height: -1n, index: 0 } : parseCursor('after', cursor);
  for await (const item of items) {
    if (item.height < end.height || (item.height === end.height && (item.index ?? 0) <= end.index)) return;
    yield item;
  }
}
