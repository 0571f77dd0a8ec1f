import type { listTxHashes } from '#api/routes/blocks.ts';
import type { SearchedHeights } from '#api/routes/fields.ts';
import { fromHex } from '#chain/encoding/hex.ts';
import { messageTypes } from '#chain/transactions/message-codecs.ts';
import { parseCreated } from '#chain/transactions/receipts.ts';
import { CodedError } from '#runtime/errors.ts';
import type { Reply } from '../../core/json.ts';
import type { IndexedTransaction } from '../../core/render.ts';
import type { Search } from '../../core/submit/encoding.ts';
import type { Database, Sql } from '../database.ts';
import { prunedHint, unknownHeight } from './heights.ts';
import type { SortedPage } from './list-rows.ts';
import { firstRow } from './rows.ts';
import type { TipMemory } from './tip-memory.ts';

/** The limit of hashes in a tx_hashes response, which is about 3.5 MB of JSON. */
const MAX_HASHES = 50_000n;

const TYPES_WITH_IDS = messageTypes((row) => row.hasReceiptIds === true);

export interface TransactionRow {
  height: bigint;
  index: number;
  hash: string;
  code: number;
  error: string;
  /** IDs separated by spaces. */
  created: string | null;
  state_growth: string;
  /** Null if it was not recorded. */
  service_fee: string | null;
  signer: string;
  recipient: string;
  message_type: string;
  bytes: Uint8Array;
  timestamp_ms: bigint;
}

interface HashesRow {
  height: bigint;
  hash: string;
  beacon: string | null;
  state_hash: string;
  timestamp_ms: bigint;
  hashes: string;
}

/** The stored blocks. The statement that searches them reads them, so no commit or pruning can come between. */
interface SearchRow {
  blocks_from: bigint;
  /** Null before genesis is stored. */
  latest: bigint | null;
}

/** Genesis has no transactions. */
function searchedOf({ blocks_from, latest }: SearchRow): SearchedHeights {
  return { from: Math.max(1, Number(blocks_from)), to: Number(latest ?? 0) };
}

/** The SQL for committed transactions. */
export function transactionQueries(database: Database, memory: TipMemory) {
  return {
    async transactionCount(height: bigint): Promise<number> {
      const [row] = await database.query(
        'block_size',
        (sql) => sql<{ transactions: number }[]>`
        select transactions from v_blocks where height = ${height} and require_block(${height})`,
      );
      if (row === undefined) throw unknownHeight(height);
      return row.transactions;
    },

    async blockTransactions(height: bigint, page: SortedPage): Promise<IndexedTransaction[]> {
      const rows = await database.query(
        'block_txs',
        (sql) => sql<TransactionRow[]>`
        select t.* from v_blocks b
        cross join lateral generate_series(${page.offset}::bigint, least(${page.offset + page.limit}::bigint, b.transactions) - 1) n
        cross join lateral (select ${transactionColumns(sql)} from transaction_at(b.height,
          (case when ${page.sort === 'asc'} then n else b.transactions - 1 - n end)::integer) offset 0) t
        where b.height = ${height} and require_block(${height}) order by n`,
      );
      return rows.map(toIndexedTransaction);
    },

    /** @throws TX_NOT_FOUND, with the heights that were searched */
    async transaction(hash: string): Promise<IndexedTransaction> {
      const recent = await memory.transactions.find(fromHex(hash));
      if (recent !== null) return recent;
      const rows = await database.query(
        'tx',
        (sql) => sql<(SearchRow & (TransactionRow | { hash: null }))[]>`
        select r.blocks_from, r.latest, t.* from v_retention r
        left join (select ${transactionColumns(sql)} from transaction_by_hash(${hash})) t on true`,
      );
      const row = firstRow(rows);
      if (row.hash !== null) return toIndexedTransaction(row as TransactionRow);
      const hint = prunedHint(row);
      const searched = searchedOf(row);
      const message = `no committed transaction up to height ${searched.to} has this hash${hint}`;
      throw new CodedError('TX_NOT_FOUND', message, { hash, searched });
    },

    /** Finds which of these transactions are committed. */
    async findCommitted(hashes: readonly string[]): Promise<Search> {
      const rows = await database.query(
        'committed_txs',
        (sql) => sql<(SearchRow & { found: string | null })[]>`
        select blocks_from, latest, (
          select string_agg(wanted, ',') from unnest(string_to_array(${hashes.join()}, ',')) wanted
          cross join lateral (select from transaction_by_hash(wanted) offset 0) t
        ) as found from v_retention`,
      );
      const row = firstRow(rows);
      return { committed: new Set(row.found?.split(',')), searched: searchedOf(row) };
    },

    /** The hashes of a range of heights, truncated at MAX_HASHES. The first height is always included. */
    async hashes(from: bigint, to: bigint): Promise<Reply<typeof listTxHashes>> {
      const rows = await database.query(
        'tx_hashes',
        (sql) => sql<HashesRow[]>`
        select b.height, b.hash, b.beacon, b.state_hash, b.timestamp_ms, coalesce((
            select string_agg(t.hash, ',' order by t.index) from block_transactions(b.height) t
          ), '') as hashes
        from (
          select height, hash, beacon, state_hash, timestamp_ms, transactions,
            sum(transactions) over (order by height) as running
          from v_blocks where height between ${from} and ${to} and transactions is not null
            and (select ${from} > latest or require_block(${from}) from v_extent)
        ) b
        where b.running <= ${MAX_HASHES} or b.height = ${from} order by b.height`,
      );
      return rows.map((row) => ({
        height: row.height,
        block_hash: row.hash,
        ...(row.beacon === null ? {} : { beacon: row.beacon }),
        state_hash: row.state_hash,
        timestamp_ms: row.timestamp_ms,
        hashes: row.hashes === '' ? [] : row.hashes.split(','),
      }));
    },
  };
}

/** The condition that a transaction can be large. */
export function isIbcRow(sql: Sql) {
  return sql`message_type in ('utility.MessageIbc', 'utility.MessageTransfer')`;
}

/** The releases that recorded no reasons had no price of growth either. */
export function transactionColumns(sql: Sql) {
  return sql`height, index, hash, code, error, signer, recipient, message_type, bytes,
    (extract(epoch from time) * 1000)::bigint as timestamp_ms,
    coalesce(amount_charged(height, index, signer, 'state_growth'), 0)::text as state_growth,
    case when message_type = 'utility.MessageService'
      then amount_charged(height, index, signer, 'service_fee')::text else '0' end as service_fee,
    case when message_type in ${sql(TYPES_WITH_IDS)}
      then nullif(array_to_string(created_ids(height, index), ' '), '') end as created`;
}

export function toIndexedTransaction(row: TransactionRow): IndexedTransaction {
  return {
    height: row.height,
    index: row.index,
    timestamp_ms: row.timestamp_ms,
    hash: fromHex(row.hash),
    bytes: row.bytes,
    code: row.code,
    error: row.error,
    ...(row.created !== null && { created: parseCreated(row.created) }),
    signer: fromHex(row.signer),
    recipient: fromHex(row.recipient),
    messageType: row.message_type,
    ...(row.service_fee !== null && {
      charges: { stateGrowth: BigInt(row.state_growth), serviceFee: BigInt(row.service_fee) },
    }),
  };
}
