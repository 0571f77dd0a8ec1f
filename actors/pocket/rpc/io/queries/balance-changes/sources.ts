import { PAGE_TRANSACTIONS } from '#actors/pocket/persistence/protocol.ts';
import {
  BLOCK_INDEX,
  type Change,
  type ChangeFilter,
  type ChangeTransaction,
  isSearch,
  TRANSFER_PARTS,
  UNRECORDED_INDEX,
} from '#actors/pocket/rpc/core/balance-changes/entries.ts';
import { endOf, type Range, startOf } from '#actors/pocket/rpc/core/balance-changes/range.ts';
import type { Serializable } from '#actors/pocket/rpc/core/json.ts';
import type { RewardDay } from '#api/routes/holders/balance-changes.ts';
import { endOfBlock, positionAt, splitPosition } from '#api/routes/holders/change-position.ts';
import { toHex } from '#chain/encoding/hex.ts';
import type { Database, Sql } from '../../database.ts';
import { present } from '../heights.ts';
import { firstRow } from '../rows.ts';

/** The kinds of the packed index. */
const [TRANSACTIONS, BALANCES] = [0, 1];

/** The recorded changes that one scan reads if it skips rewards. A chain can add one with every block. */
export const FOLDED_ROWS = 10_000;
const DAY_MS = 86_400_000;

export interface Bounds {
  readonly state_from: bigint;
  readonly blocks_from: bigint;
  readonly latest: bigint;
  /** Earlier blocks may have unrecorded changes. */
  readonly reasons_from: bigint;
  /** The first blocks at or after the two times. Null without that time, or without such a block. */
  readonly at_from_time: bigint | null;
  readonly at_to_time: bigint | null;
}

interface Slot {
  readonly height: bigint;
  readonly slot: number;
}

/** Transactions in the order of a range, by their first positions. They may reach beyond the range. */
export interface Candidates {
  readonly positions: bigint[];
  /** The last transaction that was examined, if a limit was reached and more may follow. */
  readonly last?: bigint | undefined;
}

type ChangeRow = Omit<Change, 'position'>;

/**
 * The SQL behind balance changes. Committed blocks never change, so the queries of a page need no common snapshot. Each
 * fails if pruning has reached its range, and so cannot return a part.
 */
export function changeSources(database: Pick<Database, 'query'>) {
  const slots = (kind: number, range: Range, slot: number, most: number, address: string | undefined) =>
    database.query(
      'change_positions',
      (sql) => sql<Slot[]>`
      select height, slot from ${scanSlots(sql, kind, range, slot, most, address)} where ${isKept(sql, range)}`,
    );

  const scanRecorded = (sql: Sql, range: Range, most: number, address: string | undefined) => {
    const { height, index, ordinal } = splitPosition(startOf(range));
    return sql`scan_recorded_changes(${address ?? null}, ${height}, ${index}, ${ordinal - TRANSFER_PARTS},
      ${splitPosition(endOf(range)).height}, ${range.isAscending}, ${most}, ${BLOCK_INDEX})`;
  };

  return {
    async bounds(fromTimeMs: bigint | undefined, toTimeMs: bigint | undefined): Promise<Bounds> {
      const firstAt = (sql: Sql, timeMs: bigint | undefined) =>
        timeMs === undefined
          ? sql`null`
          : sql`(select height from v_blocks where time >= to_timestamp(${timeMs}::bigint / 1000.0) order by time limit 1)`;
      const rows = await database.query(
        'change_bounds',
        (sql) => sql<Bounds[]>`
        select state_from, blocks_from, latest, (select first_height from reason_start) as reasons_from,
          ${firstAt(sql, fromTimeMs)} as at_from_time, ${firstAt(sql, toTimeMs)} as at_to_time from v_extent`,
      );
      const row = firstRow(rows);
      return { ...row, latest: present(row.latest) };
    },

    /** The first positions of `most` transactions from the start of a range on. They may reach beyond it. */
    async transactionPositions(range: Range, most: number, address: string | undefined): Promise<bigint[]> {
      const found = await slots(TRANSACTIONS, range, splitPosition(startOf(range)).index, most, address);
      return found.map(({ height, slot }) => positionAt(height, slot));
    },

    /** Likewise, but of the next `scanned` transactions only those whose page has the bytes of a memo. */
    async memoPositions(
      range: Range,
      most: number,
      scanned: number,
      address: string | undefined,
      memo: string,
    ): Promise<Candidates> {
      const { index } = splitPosition(startOf(range));
      const rows = await database.query(
        'memo_positions',
        (sql) => sql<(Slot & { is_last: boolean })[]>`
        select height, slot, n = ${scanned} as is_last from (
          select height, array_agg(slot order by ordinality) as slots, min(ordinality) as first
          from ${scanSlots(sql, TRANSACTIONS, range, index, scanned, address)} with ordinality
          group by height, slot / ${PAGE_TRANSACTIONS}::integer order by first offset 0) p
        cross join lateral (select page_contains(height, slots[1], ${memoBytes(sql, memo)}) as is_match offset 0) m
        cross join lateral (select slot, first + ordinality - 1 as n from unnest(slots) with ordinality slot) s
        where (is_match or n = ${scanned}) and ${isKept(sql, range)} order by first, n limit ${most}`,
      );
      const positions = rows.map(({ height, slot }) => positionAt(height, slot));
      return { positions, last: rows.length === most || rows.at(-1)?.is_last ? positions.at(-1) : undefined };
    },

    /** Like `transactionPositions`, where unrecorded changes can be. The first may lie before the range. */
    async balancePositions(range: Range, most: number, address: string | undefined): Promise<bigint[]> {
      const { index, ordinal } = splitPosition(startOf(range));
      // The index finds an account's balance only by its block.
      const edge = range.isAscending ? 0 : UNRECORDED_INDEX;
      const slot = index === UNRECORDED_INDEX ? ordinal : -1;
      const found = await slots(BALANCES, range, address === undefined ? slot : edge, most, address);
      return found.map(({ height, slot }) => positionAt(height, UNRECORDED_INDEX, slot));
    },

    /** @returns `cutAt`, the last position that was read, if a limit was reached and more may follow */
    async recorded(
      range: Range,
      most: number,
      filter: ChangeFilter,
      skipsRewards: boolean,
    ): Promise<{ changes: Change[]; cutAt: bigint | undefined }> {
      const scanned = skipsRewards || isSearch(filter) ? FOLDED_ROWS : most;
      const rows = await database.query(
        'recorded_changes',
        (sql) => sql<(ChangeRow & ReturnType<typeof splitPosition> & { is_last: boolean })[]>`
        select c.*, ordinality = ${scanned} as is_last from ${scanRecorded(sql, range, scanned, filter.address)} with ordinality c
        where ((not ${skipsRewards} or reason <> 'block_reward') and ${mayMatch(sql, filter)} or ordinality = ${scanned})
          and ${isKept(sql, range)}
        order by ordinality limit ${most}`,
      );
      const read = rows.map((row) => ({
        ...row,
        position: positionAt(row.height, row.index, row.ordinal + TRANSFER_PARTS),
      }));
      const last = read.at(-1);
      return {
        changes: skipsRewards ? read.filter(({ reason }) => reason !== 'block_reward') : read,
        cutAt: read.length === most || last?.is_last ? last?.position : undefined,
      };
    },

    /** The rewards in a range, by day, in its order. @param most at least the number of its recorded changes */
    rewardDays(range: Range, most: number, address: string | undefined): Promise<Serializable<RewardDay>[]> {
      const row = (sql: Sql, position: bigint) => {
        const { height, index, ordinal } = splitPosition(position);
        return sql`(${height}::bigint, ${index}::integer, ${ordinal - TRANSFER_PARTS}::integer)`;
      };
      return database.query(
        'reward_days',
        (sql) => sql<Serializable<RewardDay>[]>`
        select min(height) as first_height, max(height) as height, max(timestamp_ms) as timestamp_ms,
          case when min(address collate "C") = max(address collate "C") then min(address collate "C") else '' end as address,
          count(*)::integer as count, sum(amount)::text as amount
        from ${scanRecorded(sql, range, most, address)}
        where reason = 'block_reward' and (height, index, ordinal) between ${row(sql, range.low)} and ${row(sql, range.high)}
          and ${isKept(sql, range)}
        group by timestamp_ms / ${DAY_MS}::bigint order by min(height) * ${range.isAscending ? 1 : -1}::bigint`,
      );
    },

    /** An account's balance at the end of each of these blocks. */
    async balances(address: string, heights: readonly bigint[]): Promise<ReadonlyMap<bigint, string>> {
      const rows = await database.query(
        'balances_after',
        (sql) => sql<{ at: bigint; amount: string }[]>`
        select at, coalesce((select amount from latest_balances_of(${address}, at, 1)), 0)::text as amount
        from unnest(string_to_array(${[...new Set(heights)].join()}, ',')::bigint[]) at`,
      );
      return new Map(rows.map(({ at, amount }) => [at, amount]));
    },

    /** The transactions that these positions belong to, each once. */
    async transactions(range: Range, positions: readonly bigint[]): Promise<ChangeTransaction[]> {
      const wanted = positions.filter((position) => splitPosition(position).index < BLOCK_INDEX);
      if (wanted.length === 0) return [];
      return database.query(
        'change_transactions',
        (sql) => sql<ChangeTransaction[]>`
        select t.* from (
          select height, slot / ${PAGE_TRANSACTIONS}::integer as page, array_agg(distinct slot % ${PAGE_TRANSACTIONS}::integer) as slots
          from ${listOf(sql, wanted, 'index')} group by 1, 2) p
        cross join lateral (
          select height, index, (extract(epoch from time) * 1000)::bigint as timestamp_ms, hash, code, signer, recipient,
            message_type, memo, amount, case when message_type = 'utility.MessageSend' then fee end as fee
          from page_transactions(p.height, p.page, p.slots) offset 0) t
        where ${isKept(sql, range)}`,
      );
    },

    async unrecorded(range: Range, positions: readonly bigint[]): Promise<Change[]> {
      if (positions.length === 0) return [];
      const rows = await database.query(
        'unrecorded_changes',
        (sql) => sql<(ChangeRow & Slot)[]>`
        select l.*, u.*, 'unrecorded' as reason, (select timestamp_ms from v_blocks b where b.height = l.height)
        from ${listOf(sql, positions, 'ordinal')} cross join lateral (select * from unrecorded_change_at(l.height, l.slot) offset 0) u
        where u.amount <> 0 and ${isKept(sql, range)}`,
      );
      return rows.map((row) => ({ ...row, position: positionAt(row.height, UNRECORDED_INDEX, row.slot) }));
    },

    /** The balance with which the history begins, unless it is 0. */
    async opening(address: string, height: bigint): Promise<Change[]> {
      const rows = await database.query(
        'opening_balance',
        (sql) => sql<ChangeRow[]>`
        select amount, 'opening_balance' as reason, (select timestamp_ms from v_blocks b where b.height = ${height})
        from base_balance(${address}) where amount > 0 and require_state(${height})`,
      );
      return rows.map((row) => ({ ...row, address, position: endOfBlock(height) }));
    },

    /** Up to `most` opening balances of all accounts. @param first the position of the lowest address */
    async openings(range: Range, first: bigint, most: number): Promise<Change[]> {
      const { height } = splitPosition(first);
      const rows = await database.query(
        'opening_balances',
        (sql) => sql<(ChangeRow & { number: bigint })[]>`
        select o.*, 'opening_balance' as reason, (select timestamp_ms from v_blocks b where b.height = ${height})
        from scan_opening_balances(${range.low - first}, ${range.high - first}, ${range.isAscending}, ${most}) o
        where require_state(${height})`,
      );
      return rows.map((row) => ({ ...row, position: first + row.number }));
    },
  };
}
export type ChangeSources = ReturnType<typeof changeSources>;

/** The call that lists positions in the packed index, from a slot in the first block of a range on. */
function scanSlots(sql: Sql, kind: number, range: Range, slot: number, most: number, address: string | undefined) {
  const [start, end] = [splitPosition(startOf(range)).height, splitPosition(endOf(range)).height];
  if (address === undefined)
    return sql`scan_positions(${kind}, ${start}, ${slot}, ${end}, ${range.isAscending}, ${most})`;
  const key = sql`decode(${`01${address}`}, 'hex')`;
  if (range.isAscending) return sql`index_positions_from(${key}, ${kind}, ${start}, ${slot}, ${end}, ${most})`;
  return sql`index_positions_before(${key}, ${kind}, ${start}, ${slot + 1}, ${most})`;
}

/** The memo as a transaction holds it: the tag of field 6, the length as a varint, and the text. */
function memoBytes(sql: Sql, memo: string) {
  const text = new TextEncoder().encode(memo);
  const length = text.length < 128 ? [text.length] : [128 | (text.length % 128), text.length >> 7];
  return sql`decode(${toHex(Uint8Array.of(0x32, ...length, ...text))}, 'hex')`;
}

/** A condition that every recorded change meets if it matches the parties and the memo of a filter. */
function mayMatch(sql: Sql, { counterparty, foreign_address, memo }: ChangeFilter) {
  const hasMemo = (text: string) =>
    sql`(packet is not null or index < ${BLOCK_INDEX} and page_contains(height, index, ${memoBytes(sql, text)}))`;
  return sql`${counterparty === undefined ? sql`true` : sql`counterparty = ${counterparty}`}
    and ${foreign_address === undefined ? sql`true` : sql`packet is not null`}
    and ${memo === undefined ? sql`true` : hasMemo(memo)}`;
}

function isKept(sql: Sql, { low }: Range) {
  return sql`require_block(${splitPosition(low).height})`;
}

/** A relation `l` with the height and one other part of each position. */
function listOf(sql: Sql, positions: readonly bigint[], part: 'index' | 'ordinal') {
  const parts = positions.map(splitPosition);
  const [heights, slots] = [parts.map(({ height }) => height).join(), parts.map((one) => one[part]).join()];
  return sql`unnest(string_to_array(${heights}, ',')::bigint[], string_to_array(${slots}, ',')::integer[]) l (height, slot)`;
}
