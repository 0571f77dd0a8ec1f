import type { getTransfer, listTransfers, Transfer } from '#api/routes/ibc-transfers.ts';
import type { ParsedRequestOf } from '#api/routes/route.ts';
import type { CommittedTx } from '#api/routes/transactions/transactions.ts';
import { messageTypes } from '#chain/transactions/message-codecs.ts';
import { CodedError } from '#runtime/errors.ts';
import { cutRows } from '../../core/cursor.ts';
import { relayedPackets, renderTransfer, sentPackets, type TransferRow } from '../../core/ibc/transfers.ts';
import type { Reply, Serializable } from '../../core/json.ts';
import type { Database, Sql } from '../database.ts';
import { ANY_HEIGHT } from '../pool.ts';
import { prunedBelow } from './heights.ts';
import { firstRow } from './rows.ts';

/** The types of the transactions that may send or settle a packet. */
const PACKET_TYPES = messageTypes(
  (row) => row.hasReceiptIds === true && (row.kind === 'ibc' || row.runsCarried === true),
);

type Transfers = Serializable<Transfer>[];

interface ListRow extends TransferRow {
  readonly blocks_from: bigint;
  readonly recorded_from: bigint;
  /** Null, like the transfer, in the only row of an empty result. */
  readonly cursor: string;
}

/** A `TransferRow` from `t`. */
const columns = (sql: Sql) => sql`t.direction, t.channel_id, t.sequence::text, t.state, t.reason, t.refunded, t.overdue,
  t.chain_id, t.counterparty_channel_id, t.timeout_ns::text, t.address, t.sender, t.receiver, t.denom, t.path, t.amount::text, t.memo,
  t.sent_height, (extract(epoch from t.sent_time) * 1000)::bigint as sent_ms, t.sent_hash,
  t.settled_height, (extract(epoch from t.settled_time) * 1000)::bigint as settled_ms, t.settled_hash`;

/** The SQL for the states of IBC transfers. Each result comes from one statement. */
export function transferQueries(database: Pick<Database, 'query'>) {
  return {
    /** @throws PACKET_NOT_FOUND */
    async get(request: ParsedRequestOf<typeof getTransfer>): Promise<Reply<typeof getTransfer>> {
      const { direction, channel_id, sequence } = request;
      const [row] = await database.query(
        'ibc_transfer',
        (sql) => sql<TransferRow[]>`
          select ${columns(sql)} from ibc_transfer(${direction}::text, ${channel_id}::text, ${sequence}::text::numeric) t`,
      );
      if (row !== undefined) return renderTransfer(row);
      const message =
        direction === 'out'
          ? `This chain has sent no packet ${sequence} through ${channel_id}.`
          : `Packet ${sequence} has not arrived through ${channel_id}. If it was sent, it is pending or has timed out: ask the sending chain.`;
      throw new CodedError('PACKET_NOT_FOUND', message);
    },

    async list(request: ParsedRequestOf<typeof listTransfers>): Promise<Reply<typeof listTransfers>> {
      const { address, per_page, cursor, reverse = false } = request;
      const [height = reverse ? 0n : ANY_HEIGHT, ordinal = 0] = cursor?.split('-') ?? [];
      const order = (sql: Sql) =>
        reverse ? sql`order by e.height, e.ordinal` : sql`order by e.height desc, e.ordinal desc`;
      const rows = await database.query(
        'ibc_transfers',
        (sql) => sql<ListRow[]>`
          select x.blocks_from, (select first_height from transfer_start) as recorded_from,
            e.height || '-' || e.ordinal as cursor, ${columns(sql)}
          from v_extent x left join (
            select * from first_packet_event e
            where (height, ordinal) ${reverse ? sql`>=` : sql`<`} (${BigInt(height)}::bigint, ${Number(ordinal)}::integer)
              ${address === undefined ? sql`` : sql`and address = ${address}`}
            ${order(sql)} limit ${per_page + 1}) e on true
          left join lateral (select * from ibc_transfer(e.direction, e.channel_id, e.sequence) offset 0) t on true
          ${order(sql)}`,
      );
      const { blocks_from, recorded_from } = firstRow(rows);
      const found = rows.filter((row) => row.cursor !== null);
      const { items, ...next } = cutRows(found, { limit: per_page + 1, isReversed: reverse }, (row) => row.cursor);
      return {
        transfers: items.map(renderTransfer),
        ...next,
        ...prunedBelow({ blocks_from }),
        // Genesis has no transactions.
        ...(recorded_from > 1n && recorded_from > blocks_from && { unrecorded_below: recorded_from }),
      };
    },

    /**
     * The transfers that each transaction has sent or settled. Without a record, a relayer's packets are derived only
     * for a single transaction, because each takes a search of its block.
     * @throws HEIGHT_PRUNED
     */
    async ofTransactions(transactions: readonly Serializable<CommittedTx>[]): Promise<Transfers[]> {
      const result = transactions.map((): Transfers => []);
      const wanted = transactions.flatMap((one, number) => {
        if (one.result_code !== 0 || !PACKET_TYPES.includes(one.message_type as never)) return [];
        const named = [...sentPackets(one), ...(transactions.length === 1 ? relayedPackets(one) : [])];
        return { number, height: String(one.height), index: one.index, hash: one.tx.hash, named };
      });
      if (wanted.length === 0) return result;
      const rows = await database.query(
        'tx_transfers',
        (sql) => sql<(TransferRow & { number: number })[]>`
          select w.number, ${columns(sql)}
          from (
            select * from json_to_recordset(${JSON.stringify(wanted)}::text::json)
              as w (number integer, height bigint, index integer, hash text, named json)
            where require_block(w.height) offset 0) w
          cross join lateral (
            with recorded as (
              select ordinal, direction, channel_id, sequence from packet_event where height = w.height and index = w.index)
            select * from recorded
            union all
            select n.ordinality::integer, n.direction, n.channel_id, n.sequence
            from rows from (json_to_recordset(w.named) as (direction text, channel_id text, sequence numeric)) with ordinality n
            where w.height < (select first_height from transfer_start) and not exists (select from recorded)) e
          cross join lateral (select * from ibc_transfer(e.direction, e.channel_id, e.sequence) offset 0) t
          where w.hash in (t.sent_hash, t.settled_hash) order by w.number, e.ordinal`,
      );
      for (const row of rows) result[row.number]!.push(renderTransfer(row));
      return result;
    },
  };
}
