import type { BlockSummary } from '#api/routes/blocks.ts';
import type { BalanceChange } from '#api/routes/holders/accounts.ts';
import { decodeHeader, type Header } from '#chain/blocks/block.ts';
import { min } from '#chain/encoding/bigint.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { checkPageSize, MAX_PAGE_IBC_BYTES } from '#chain/transactions/page-limit.ts';
import type { CursorRange, Position } from '../../core/cursor.ts';
import type { Serializable } from '../../core/json.ts';
import type { Fees, IndexedTransaction } from '../../core/render.ts';
import { summarizeSigners } from '../../core/signers.ts';
import type { Database, Sql } from '../database.ts';
import { ANY_HEIGHT } from '../pool.ts';
import { prunedBelow } from './heights.ts';
import type { Listed } from './list-rows.ts';
import { firstRow } from './rows.ts';
import { isIbcRow, type TransactionRow, toIndexedTransaction, transactionColumns } from './transactions.ts';

/**
 * SQL for paginated history. It uses only the views and functions that persistence declares stable, as
 * queries.ts does, and reads no more than the pages up to the requested one.
 */

/** Numbered pages stop after this many items. A cursor goes on. */
const MAX_HISTORY = 10_000;

type Page = CursorRange<Position>;

/** A page, with the length of its list up to MAX_HISTORY. One statement reads both, because each block changes them. */
type History<Item> = Listed<Item> & { readonly pruned_below?: bigint };

/** The columns that each row of such a statement has. An empty page has one row, without a height. */
interface HistoryRow {
  readonly total: number;
  readonly blocks_from: bigint;
  readonly height: bigint | number | null;
}

interface BlockRow extends Omit<Serializable<BlockSummary>, 'round' | 'signers' | 'missed'> {
  readonly header: Uint8Array;
  readonly commit_qc: Uint8Array | null;
}

export function createHistoryQueries(database: Database) {
  /** The validator sets of these headers, by hex `valSetHash`. The state before a block determines its set. */
  const validatorSets = async (headers: readonly Header[]): Promise<ReadonlyMap<string, string[]>> => {
    const heights = new Map(headers.map(({ valSetHash, height }) => [toHex(valSetHash), height]));
    const rows = await database.query(
      'validator_sets',
      (sql) => sql<{ at: bigint; addresses: string | null }[]>`
      select at, (
        select string_agg(address, ',' order by address) from validators_at(greatest(at - 1, 0)) where voting_power > 0
      ) as addresses
      from unnest(string_to_array(${[...heights.values()].join()}, ',')::bigint[]) at`,
    );
    const sets = new Map(rows.map(({ at, addresses }) => [at, addresses?.split(',') ?? []]));
    return new Map([...heights].map(([hash, height]) => [hash, sets.get(height)!]));
  };

  return {
    /** Blocks of a range of heights. Reads one more, because its header holds the final signers of the last one. */
    async blocks(
      from: bigint,
      to: bigint,
      latest: bigint,
      order: 'asc' | 'desc',
    ): Promise<Serializable<BlockSummary>[]> {
      // A node that has just restored a snapshot has no block yet.
      if (from > min(to, latest)) return [];
      const rows = await database.query(
        'blocks',
        (sql) => sql<BlockRow[]>`
        select height, hash, timestamp_ms, proposer, transactions, size_bytes, header, commit_qc
        from v_blocks where height between ${from} and ${min(to + 1n, latest)} and require_block(${from}) order by height`,
      );
      const headers = rows.map(({ header }) => decodeHeader(header));
      const sets = await validatorSets(headers);
      const lines = rows.flatMap(({ header: _, commit_qc, ...row }, i) => {
        const set = sets.get(toHex(headers[i]!.valSetHash))!;
        return row.height <= to ? { ...row, ...summarizeSigners(commit_qc, headers[i + 1], set) } : [];
      });
      return order === 'asc' ? lines : lines.reverse();
    },

    /**
     * A page of the latest transactions: those that an address sent or received, or all. It stops reading at the limit
     * of bytes. The same statement reads the fees, because a page often reaches the blocks that pruning removes next.
     * @param page its last item only shows that more follow, and does not count towards that limit
     * @throws PAGE_TOO_LARGE
     */
    async transactions(address: string | null, page: Page): Promise<History<IndexedTransaction & { fees: Fees }>> {
      const order = (sql: Sql) => (page.isReversed ? sql`height, index` : sql`height desc, index desc`);
      const rows = await database.query(
        'latest_txs',
        (sql) => sql<(HistoryRow & TransactionRow & { ibc_bytes: number; fees: string | null })[]>`
        with recursive wanted as materialized (
          select array_agg(height order by ${order(sql)}) as heights,
            array_agg(index order by ${order(sql)}) as indexes
          from (select * from ${latestPositions(sql, address, page)} p (height, index) offset ${page.offset}) l),
        walk (n, ibc_bytes, found) as (
          select 0, 0, null::v_transactions
          union all
          select n + 1, ibc_bytes + case when ${isIbcRow(sql)} then length(t.bytes) else 0 end,
            (height, index, hash, code, error, signer, recipient, message_type, null, bytes, null, null, null, null, time)::v_transactions
          from walk, wanted, lateral (select * from transaction_at(heights[n + 1], indexes[n + 1]) offset 0) t
          where n < cardinality(heights) and ibc_bytes <= ${MAX_PAGE_IBC_BYTES}),
        fees as (
          select distinct on (at, name) at, name, value from (select distinct unnest(heights) as at from wanted) h
          join v_param_history on height <= at and (name like 'message%fee' or name = 'ibc_fee_per_byte')
          order by at, name, height = at, height desc)
        select (${countTransactions(sql, address)})::int as total, blocks_from, t.*,
          case when n = 1 then (select json_agg(array[at::text, name, value])::text from fees) end as fees
        from v_extent left join (
          select n, ibc_bytes, ${transactionColumns(sql)} from (select n, ibc_bytes, (found).* from walk where n > 0) t offset 0) t on true
        order by n`,
      );
      checkPageSize(rows.slice(0, page.limit - 1).at(-1)?.ibc_bytes ?? 0);
      const fees = new Map(rows.map(({ height }) => [height, new Map<string, bigint>()]));
      const charged: [at: string, name: string, value: string][] = JSON.parse(firstRow(rows).fees ?? '[]');
      for (const [at, name, value] of charged) fees.get(BigInt(at))?.set(name, BigInt(value));
      return toHistory(rows, (row) => ({ ...toIndexedTransaction(row), fees: fees.get(row.height)! }));
    },

    /** A page of the balances that an address had, the latest first. */
    async balances(address: string, page: Page): Promise<History<Serializable<BalanceChange>>> {
      const upTo = page.cursor === undefined ? ANY_HEIGHT : page.cursor.height - 1n;
      const rows = await database.query(
        'balances',
        (sql) => sql<(HistoryRow & Serializable<BalanceChange>)[]>`
        select (select count(*)::int from latest_balances_of(${address}, ${ANY_HEIGHT}, ${MAX_HISTORY})) as total, blocks_from, b.*
        from v_extent left join (
          select height, amount::text as amount from latest_balances_of(${address}, ${upTo}, ${endOf(page)})
          order by height desc offset ${page.offset}) b on true
        order by height desc`,
      );
      return toHistory(rows, ({ height, amount }) => ({ height, amount }));
    },
  };
}

function toHistory<Row extends HistoryRow, Item>(rows: readonly Row[], toItem: (row: Row) => Item): History<Item> {
  const first = firstRow(rows);
  return { items: first.height === null ? [] : rows.map(toItem), total: first.total, ...prunedBelow(first) };
}

/** The items to read for a page. None if it lies past the end of every list. */
function endOf({ offset, limit }: Page): number {
  return offset < MAX_HISTORY ? offset + limit : 0;
}

function countTransactions(sql: Sql, address: string | null) {
  if (address === null) return sql`select transaction_count(${MAX_HISTORY})`;
  return sql`select count(*) from latest_of(${address}, ${MAX_HISTORY})`;
}

/** The call that lists the positions of the transactions from the cursor on, up to the end of a page. */
function latestPositions(sql: Sql, address: string | null, page: Page) {
  const { cursor } = page;
  const most = endOf(page);
  if (page.isReversed) return earliestPositions(sql, address, cursor ?? { height: 0n, index: 0 }, most);
  if (cursor === undefined)
    return address === null ? sql`latest_transactions(${most})` : sql`latest_of(${address}, ${most})`;
  if (address === null) return sql`scan_positions(0, ${cursor.height}, ${cursor.index - 1}, 0, false, ${most})`;
  return sql`latest_before(${address}, ${cursor.height}, ${cursor.index}, ${most})`;
}

/** Oldest first, from a position on. The index can still list blocks that are pruned. */
function earliestPositions(sql: Sql, address: string | null, { height, index }: Position, most: number) {
  const range = sql`(select greatest(blocks_from, ${height}) from v_extent),
    (select case when blocks_from > ${height} then 0 else ${index}::integer end from v_extent), (select latest from v_extent)`;
  if (address === null) return sql`scan_positions(0, ${range}, true, ${most})`;
  return sql`index_positions_from(decode(${`01${address}`}, 'hex'), 0, ${range}, ${most})`;
}
