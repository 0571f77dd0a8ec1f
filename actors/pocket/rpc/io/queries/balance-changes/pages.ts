import { isSearch } from '#actors/pocket/rpc/core/balance-changes/entries.ts';
import { findOpening } from '#actors/pocket/rpc/core/balance-changes/openings.ts';
import {
  after,
  contains,
  isEmpty,
  type Range,
  startOf,
  through,
} from '#actors/pocket/rpc/core/balance-changes/range.ts';
import type { Reply, Serializable } from '#actors/pocket/rpc/core/json.ts';
import type { BalanceEntry, listBalanceChanges } from '#api/routes/holders/balance-changes.ts';
import { endOfBlock, fromCursor, positionAt, splitPosition, toCursor } from '#api/routes/holders/change-position.ts';
import type { ParsedRequestOf } from '#api/routes/route.ts';
import { max, min } from '#chain/encoding/bigint.ts';
import { CodedError } from '#runtime/errors.ts';
import type { Database } from '../../database.ts';
import { prunedHeight, unknownHeight } from '../heights.ts';
import { scanChanges } from './scan.ts';
import { type Bounds, type ChangeSources, changeSources, FOLDED_ROWS } from './sources.ts';

/** If a filter leaves a page short, one more scan reads this many rows of each source. That bounds a request's work. */
const SEARCH_ROWS = 2_000;
/** A search tries this many first, which fill a page with a common memo or party. */
const COMMON_ROWS = 300;
/** A full block of transfers takes about ten such pages. */
const BLOCK_PAGE_ITEMS = 6_000;

type Request = ParsedRequestOf<typeof listBalanceChanges>;
type Page = Reply<typeof listBalanceChanges>;

interface BalanceChangeQueries {
  /** @throws BLOCK_NOT_FOUND, HEIGHT_PRUNED */
  balanceChanges(request: Request): Promise<Page>;
  /** All changes of a committed block, in order. @throws HEIGHT_PRUNED */
  blockChanges(height: bigint): Promise<Serializable<BalanceEntry>[]>;
}

export function balanceChangeQueries(database: Pick<Database, 'query'>): BalanceChangeQueries {
  const sources = changeSources(database);
  return {
    balanceChanges: (request) => readPage(sources, request),

    async blockChanges(height) {
      if (height === 0n) return [];
      const request = { height, sort: 'asc', per_page: BLOCK_PAGE_ITEMS, allow_pruned: false } as const;
      const all: Serializable<BalanceEntry>[] = [];
      for (let cursor: bigint | undefined; ;) {
        const { changes, next_cursor } = await readPage(sources, { ...request, cursor });
        all.push(...changes);
        if (next_cursor === undefined) return all;
        cursor = fromCursor(next_cursor);
      }
    },
  };
}

async function readPage(sources: ChangeSources, request: Request): Promise<Page> {
  const bounds = await sources.bounds(request.from_time_ms, request.to_time_ms);
  const { wanted, stored, ...fields } = resolveRange(request, bounds);
  const skipsRewards = request.fold_rewards === true && request.reason === undefined && !isSearch(request);
  const terms = { filter: request, stateFrom: bounds.state_from, reasonsFrom: bounds.reasons_from, skipsRewards };
  const found: Serializable<BalanceEntry>[] = [];
  let reached = startOf(wanted) + (wanted.isAscending ? -1n : 1n);
  let scans = 0;
  const sizes = [Math.min(request.per_page + 1, SEARCH_ROWS), ...(isSearch(request) ? [COMMON_ROWS] : []), SEARCH_ROWS];
  for (const most of sizes) {
    const range = after(stored, reached);
    if (isEmpty(range) || found.length >= request.per_page) break;
    const scanned = await scanChanges(sources, { ...terms, range, most });
    found.push(...scanned.entries);
    reached = scanned.reached;
    scans++;
  }
  if (found.length > request.per_page) reached = fromCursor(found[request.per_page - 1]!.cursor);

  const passed = through({ ...stored, low: max(stored.low, positionAt(bounds.blocks_from)) }, reached);
  const hasRewards = skipsRewards && request.type === undefined && request.direction !== 'out' && !isEmpty(passed);
  const days = hasRewards ? await sources.rewardDays(passed, scans * FOLDED_ROWS, request.address) : [];
  if (days.length > request.per_page) {
    days.length = request.per_page;
    const { first_height, height } = days.at(-1)!;
    reached = wanted.isAscending ? endOfBlock(BigInt(height)) : positionAt(BigInt(first_height));
  }

  const listed = through(stored, reached);
  const changes = found.filter(({ cursor }) => contains(listed, fromCursor(cursor)));
  const addBalance = await balanceAdder(sources, request, [...changes, ...days]);
  return {
    changes: changes.map(addBalance),
    ...(request.fold_rewards && { reward_days: days.map(addBalance) }),
    ...fields,
    ...(!isEmpty(after(wanted, reached)) && { next_cursor: toCursor(reached) }),
    ...(wanted.isAscending && { resume_cursor: toCursor(max(reached, 0n)) }),
  };
}

interface AtHeight {
  readonly height: bigint | number;
}

/** A function that gives each of these rows its `balance`, if the request asks for it. */
async function balanceAdder(
  sources: ChangeSources,
  { address, with_balances }: Request,
  rows: readonly AtHeight[],
): Promise<<Row extends AtHeight>(row: Row) => Row> {
  if (!with_balances || address === undefined || rows.length === 0) return (row) => row;
  const balances = await sources.balances(
    address,
    rows.map(({ height }) => BigInt(height)),
  );
  return (row) => ({ ...row, balance: balances.get(BigInt(row.height)) });
}

/**
 * What remains to be listed, and the part of it that this node has. A list that runs into pruned blocks gets a cursor
 * there, which this node refuses and an archive accepts.
 * @throws BLOCK_NOT_FOUND, HEIGHT_PRUNED
 */
function resolveRange(
  request: Request,
  bounds: Bounds,
): { wanted: Range; stored: Range; to_height: bigint; pruned_below?: bigint } {
  const { cursor, allow_pruned, sort } = request;
  const { blocks_from, state_from } = bounds;
  const [first, last] = resolveHeights(request, bounds);
  const whole = { low: positionAt(first), high: endOfBlock(last), isAscending: sort === 'asc' };
  const rest = cursor === undefined ? whole : after(whole, cursor);
  if (rest.low >= positionAt(blocks_from)) return { wanted: rest, stored: rest, to_height: last };
  const isOfAll = request.address === undefined && request.with_opening_balances === true;
  const opening = findOpening(state_from, isOfAll, cursor, rest.isAscending);
  const opens = allow_pruned && last >= blocks_from && opening !== null;
  const stored = { ...rest, low: opens ? opening : positionAt(blocks_from) };
  if (isEmpty(stored) || (rest.isAscending && !opens))
    throw prunedHeight(splitPosition(max(startOf(rest), 0n)).height, blocks_from);
  return { wanted: opens ? stored : rest, stored, to_height: last, pruned_below: blocks_from };
}

/** The first and the last block that the heights and times select. @throws BLOCK_NOT_FOUND */
function resolveHeights(request: Request, { latest, at_from_time, at_to_time }: Bounds): [bigint, bigint] {
  const { height, from_height = 0n, to_height, cursor = 0n, from_time_ms, to_time_ms } = request;
  const last = height ?? to_height ?? latest;
  const first = height === undefined ? from_height : last;
  const highest = [first, last, splitPosition(cursor).height].reduce(max);
  if (highest > latest) throw unknownHeight(highest, latest);
  if ((from_time_ms !== undefined && at_from_time === null) || (to_time_ms !== undefined && at_to_time === null)) {
    const time = new Date(Number(to_time_ms ?? from_time_ms)).toISOString();
    const message = `no block is committed at or after ${time} yet: the latest is ${latest}. Retry later, or leave this time out`;
    throw new CodedError('BLOCK_NOT_FOUND', message, { latest });
  }
  return [max(first, at_from_time ?? 0n), at_to_time === null ? last : min(last, at_to_time - 1n)];
}
