import type { BalanceEntry, listBalanceChanges, RewardDay } from '#api/routes/holders/balance-changes.ts';
import { CURSOR_PATTERN, endOfBlock, fromCursor, toCursor } from '#api/routes/holders/change-position.ts';
import type { ResponseOf } from '#api/routes/route.ts';
import { fillPage } from '../lists/fill-page.ts';
import type { CursorPage, ListSource } from '../lists/source.ts';
import { type ChangeRequest, isFiltered } from './changes.ts';

/** A balance change, or the validator rewards of one day. */
export type ChangeRow = BalanceEntry | RewardDay;

export interface ChangePage extends CursorPage<ChangeRow> {
  readonly to_height: number;
}

type Read = (request: ChangeRequest) => Promise<ResponseOf<typeof listBalanceChanges>>;

export function isRewardDay(row: ChangeRow): row is RewardDay {
  return 'count' in row;
}

/** The day in UTC, as in `2027-01-04`. */
export function dayOf({ timestamp_ms }: ChangeRow): string {
  return new Date(timestamp_ms).toISOString().slice(0, 10);
}

/** Reads a page whose rewards are folded. An account's list has balances, unless a filter leaves changes out. */
export function loadChanges(read: Read, request: ChangeRequest, size: number, cursor?: string): Promise<ChangePage> {
  const { address, sort } = request;
  const options = { fold_rewards: true, with_balances: !!address && !isFiltered(request) };
  const arrange = (rows: readonly ChangeRow[]) => arrangeRows(rows, sort === 'asc');
  const readPage = async (paging: object): Promise<ChangePage> => {
    const { changes, reward_days = [], ...rest } = await read({ ...request, ...options, ...paging });
    return { ...rest, rows: arrange([...changes, ...reward_days]) };
  };
  return fillPage(size, cursor, readPage, arrange);
}

/** The list of the changes that match a request. Memos have no index, so a page can end before a search does. */
export function changeSource(read: Read, request: ChangeRequest): ListSource<ChangeRow> {
  const step = request.sort === 'asc' ? 1n : -1n;
  // The node continues after a cursor in either order, so the same gap has another cursor from its other side.
  const move = (cursor: string | undefined, by: bigint) =>
    cursor !== undefined && CURSOR_PATTERN.test(cursor) ? toCursor(fromCursor(cursor) + by) : cursor;
  return {
    key: JSON.stringify(request),
    hasEnd: true,
    async read({ per_page, cursor, reverse }) {
      if (!reverse) return loadChanges(read, request, per_page, cursor);
      const sort = request.sort === 'asc' ? 'desc' : 'asc';
      const page = await loadChanges(read, { ...request, sort }, per_page, move(cursor, step));
      return { ...page, next_cursor: move(page.next_cursor, -step) };
    },
  };
}

/**
 * A function that returns an account's latest rows. A day of rewards takes several requests, so later calls read only
 * the new blocks.
 */
export function followChanges(read: Read, address: string, size: number): () => Promise<ChangePage> {
  const request = { address, allow_pruned: true };
  let known: ChangePage | undefined;
  async function update(before: ChangePage): Promise<ChangePage | undefined> {
    const cursor = toCursor(endOfBlock(BigInt(before.to_height)));
    const added = await loadChanges(read, { ...request, sort: 'asc' }, size, cursor);
    if (added.next_cursor !== undefined) return undefined;
    return {
      ...before,
      to_height: added.to_height,
      rows: arrangeRows([...added.rows.toReversed(), ...before.rows], false),
    };
  }
  return async () => {
    // After a rollback or pruning, the node refuses the cursor. Other errors come again.
    const page = (known && (await update(known).catch(() => undefined))) ?? (await loadChanges(read, request, size));
    known = { ...page, rows: page.rows.slice(0, size) };
    return known;
  };
}

/** Joins the rewards of each day, and puts them at the end of their latest block. The changes keep their order. */
function arrangeRows(rows: readonly ChangeRow[], isAscending: boolean): ChangeRow[] {
  const days = new Map<string, RewardDay>();
  for (const row of rows.filter(isRewardDay)) {
    const other = days.get(dayOf(row));
    days.set(dayOf(row), other === undefined ? row : joinDays(row, other));
  }
  const placeOf = (row: ChangeRow) => 2 * row.height + Number(isRewardDay(row));
  return [...rows.filter((row) => !isRewardDay(row)), ...days.values()].sort(
    (a, b) => (placeOf(a) - placeOf(b)) * (isAscending ? 1 : -1),
  );
}

function joinDays(a: RewardDay, b: RewardDay): RewardDay {
  return {
    ...(a.height > b.height ? a : b),
    first_height: Math.min(a.first_height, b.first_height),
    address: a.address === b.address ? a.address : '',
    count: a.count + b.count,
    amount: String(BigInt(a.amount) + BigInt(b.amount)),
  };
}
