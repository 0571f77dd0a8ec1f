import type { getIbcSummary, listIbcEntries, listRateLimits, TokenBalances } from '#api/routes/ibc.ts';
import type { ParsedRequestOf } from '#api/routes/route.ts';
import { RATE_LIMITS_PREFIX, rateLimitKey } from '#chain/ibc/paths.ts';
import { type RateLimitRow, renderRateLimit } from '../../core/ibc/rate-limits.ts';
import type { Reply } from '../../core/json.ts';
import type { Database } from '../database.ts';
import { present } from './heights.ts';
import { firstRow } from './rows.ts';

/** A page of entries ends with the value that exceeds this. Most have under 100 bytes, and a packet up to 60 KB. */
const PAGE_BYTES = 1_000_000;

/** Sorts `channel-9` before `channel-10`. */
const byId = (column: string): string => `length(${column}), ${column} collate "C"`;

const OLDEST_PACKETS = `order by height, ${byId('channel_id')}, p.sequence`;

/** The query for each list of the summary. PostgreSQL builds the JSON, so the columns have the API's types. */
const SUMMARY_LISTS = {
  clients: `select client_id, chain_id, status, substitute, latest_revision::text, latest_height::text, trusting_period_ms,
    expires_at_ms from v_ibc_clients order by ${byId('client_id')}`,
  connections: `select connection_id, client_id, state, counterparty_client_id, counterparty_connection_id
    from v_ibc_connections order by ${byId('connection_id')}`,
  channels: `select channel_id, state, connection_id, client_id, chain_id, counterparty_port_id, counterparty_channel_id,
    open_packets from v_ibc_channels order by ${byId('channel_id')}`,
  // The packets are chosen first, because decoding a backlog with long memos takes seconds.
  packets: `select channel_id, sequence::text, sender, receiver, denom, path, amount::text, timeout_ns::text, height
    from v_ibc_packets p where (channel_id, p.sequence) in (
      select channel_id, p.sequence from v_ibc_packets p ${OLDEST_PACKETS} limit $1::int + 1)
    ${OLDEST_PACKETS}`,
  escrows: `select channel_id, denom, path, amount::text from v_ibc_escrows order by ${byId('channel_id')}, denom collate "C"`,
  denoms: `select denom, path, supply::text from v_denoms order by denom collate "C"`,
};

/** `$1` is the limit. Each list gets one item more, which shows that it is cut. */
const SUMMARY = `select height, timestamp_ms as time_ms, ${Object.entries(SUMMARY_LISTS)
  .map(([name, query]) => `(select coalesce(json_agg(l), '[]')::text from (${query} limit $1::int + 1) l) as ${name}`)
  .join(', ')} from (select height, timestamp_ms from v_blocks order by height desc limit 1) tip`;

interface StateRow {
  readonly tip: bigint;
  /** Null in the only row of an empty result. */
  readonly key: string | null;
  /** Null beyond the page's bytes. */
  readonly value: string | null;
  readonly height: bigint;
}

/** The SQL for the tries `ibc` and `token`. Each result comes from one statement, and so from one height. */
export function ibcStateQueries(database: Database) {
  return {
    async entries(request: ParsedRequestOf<typeof listIbcEntries>): Promise<Reply<typeof listIbcEntries>> {
      const { tree, prefix, keys, cursor = '', limit } = request;
      const rows = await database.query('ibc_state', (sql) => {
        const source =
          keys === undefined
            ? sql`v_ibc_state`
            : sql`(select s.* from json_array_elements_text(${JSON.stringify([...new Set(keys)])}::text::json) wanted
                cross join lateral (select * from v_ibc_state where tree = ${tree} and key = wanted offset 0) s)`;
        return sql<StateRow[]>`
          select tip.height as tip, e.key, e.height, case
            when sum(length(e.value)) over (order by e.key) - length(e.value) < ${PAGE_BYTES} then encode(e.value, 'hex') end as value
          from (select max(height) as height from v_blocks) tip left join (
            select key, value, height from ${source} s
            where tree = ${tree} and key > ${cursor} and key >= ${prefix} and key < ${`${prefix}\x7f`}
            order by key limit ${limit + 1}) e on true
          order by e.key`;
      });
      const found = rows.filter(({ key }) => key !== null);
      const page = found.slice(0, limit).filter(({ value }) => value !== null);
      return {
        height: present(firstRow(rows).tip),
        entries: page.map(({ key, value, height }) => ({ key: key!, value: value!, height })),
        ...(page.length < found.length && { next_cursor: page.at(-1)!.key! }),
      };
    },

    /** The vouchers of an address whose names follow `after`. */
    vouchers: (address: string, height: bigint, after: string, limit: number) =>
      database.query(
        'vouchers',
        (sql) => sql<TokenBalances['balances']>`
          select denom, path, amount::text from vouchers_of(${address}, ${height}, ${after}) limit ${limit}`,
      ),

    async rateLimits(
      request: ParsedRequestOf<typeof listRateLimits>,
      token: string,
    ): Promise<Reply<typeof listRateLimits>> {
      const { channel_id, denom, cursor = '', limit } = request;
      const prefix = channel_id === undefined ? RATE_LIMITS_PREFIX : rateLimitKey(channel_id, '');
      const rows = await database.query(
        'ibc_rate_limits',
        (sql) => sql<(RateLimitRow & { height: bigint; time_ms: bigint; key: string | null })[]>`
          select tip.*, l.*, (select value from v_ibc_state where tree = 'token' and key = 'denom/' || l.denom) as voucher
          from (select height, timestamp_ms as time_ms from v_blocks order by height desc limit 1) tip left join (
            select key, value, split_part(key, '/', 2) as channel_id, substring(key from '^[^/]+/[^/]+/(.*)$') as denom
            from v_ibc_state
            where tree = 'token' and key > ${cursor} and key >= ${prefix} and key < ${`${prefix}\x7f`}
              and key like ${`%/${denom ?? '%'}`}
            order by key limit ${limit + 1}) l on true
          order by l.key`,
      );
      const { height, time_ms } = firstRow(rows);
      const found = rows.filter(({ key }) => key !== null);
      return {
        height,
        time_ms,
        rate_limits: found.slice(0, limit).map((row) => renderRateLimit(row, time_ms, token)),
        ...(found.length > limit && { next_cursor: found[limit - 1]!.key! }),
      };
    },

    async summary(limit: number): Promise<Reply<typeof getIbcSummary>> {
      const row = firstRow(
        await database.query('ibc_summary', (sql) => sql.unsafe(SUMMARY, [limit], { prepare: true })),
      );
      const lists = Object.keys(SUMMARY_LISTS).map((name) => [name, JSON.parse(row[name]) as object[]] as const);
      return {
        height: row.height,
        time_ms: row.time_ms,
        truncated: lists.some(([, items]) => items.length > limit),
        ...Object.fromEntries(lists.map(([name, items]) => [name, items.slice(0, limit)])),
      } as Reply<typeof getIbcSummary>;
    },
  };
}
