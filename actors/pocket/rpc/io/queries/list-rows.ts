import type { PendingQuery, Row } from 'postgres';
import { type CursorRange, cutRows } from '../../core/cursor.ts';
import type { Database, Sql } from '../database.ts';
import { firstRow } from './rows.ts';

export interface SortedPage {
  readonly offset: number;
  readonly limit: number;
  readonly sort: 'asc' | 'desc';
}

/** One page of a list, and the length of the whole list. */
export interface Listed<T> {
  readonly items: T[];
  readonly total: number;
  readonly next_cursor?: string;
}

type Fragment = (sql: Sql) => PendingQuery<Row[]>;

/** A number as a part of a key. Keys are compared as text, so each part has a fixed length. */
export function keyPart(sql: Sql, column: string): PendingQuery<Row[]> {
  return sql`lpad(to_hex(${sql(column)}::bigint), 14, '0')`;
}

/**
 * The clauses that select a page of rows by their column `cursor`.
 * @param leading the column with which the cursor begins, if an index has its order
 */
export function keyedPage(sql: Sql, page: CursorRange, leading?: string): PendingQuery<Row[]> {
  const { cursor, isReversed, limit, offset } = page;
  const beyond = isReversed ? sql`<=` : sql`>`;
  const order = () => (isReversed ? sql`desc` : sql`asc`);
  return sql`where ${cursor === undefined ? sql`true` : sql`cursor collate "C" ${beyond} ${cursor}`}
    order by ${leading === undefined ? sql`` : sql`${sql(leading)} ${order()},`} cursor collate "C" ${order()}
    limit ${limit} offset ${offset}`;
}

/** Splits the rows that `keyedPage` selected into the items and the next cursor. */
export function cutKeyed<T>(rows: readonly (T & { cursor: string })[], page: CursorRange): Omit<Listed<T>, 'total'> {
  const { items, ...next } = cutRows(rows, page, ({ cursor }) => cursor);
  return { items: items.map(({ cursor: _, ...item }) => item as T), ...next };
}

/**
 * PostgreSQL builds the JSON, which keeps the column types as the API declares them.
 * @param key text that identifies a row, and sorts the list
 */
export async function listRows<T>(
  database: Database,
  name: string,
  rows: Fragment,
  key: Fragment,
  page: CursorRange,
): Promise<Listed<T>> {
  const found = await database.query(
    name,
    (sql) => sql<{ items: string; total: number }[]>`
        with found as materialized (select *, ${key(sql)} as cursor from (${rows(sql)}) r)
        select (select count(*)::int from found) as total, (select coalesce(json_agg(p), '[]')::text from (
          select * from found ${keyedPage(sql, page)}) p) as items`,
  );
  const { items, total } = firstRow(found);
  return { ...cutKeyed<T>(JSON.parse(items), page), total };
}
