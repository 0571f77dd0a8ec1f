import type { PendingQuery, Row } from 'postgres';
import type { Database, Sql } from '../database.ts';
import { firstRow } from './rows.ts';

export interface PageRange {
  readonly offset: number;
  readonly limit: number;
}

export type SortedPage = PageRange & { readonly sort: 'asc' | 'desc' };

/** One page of a list, and the length of the whole list. */
export interface Listed<T> {
  readonly items: T[];
  readonly total: number;
}

type Fragment = (sql: Sql) => PendingQuery<Row[]>;

/** PostgreSQL builds the JSON, which keeps the column types as the API declares them. */
export async function listRows<T>(
  database: Database,
  name: string,
  rows: Fragment,
  order: Fragment,
  page: PageRange,
): Promise<Listed<T>> {
  const found = await database.query(
    name,
    (sql) => sql<{ items: string; total: number }[]>`
        with found as materialized (${rows(sql)})
        select (select count(*)::int from found) as total, (select coalesce(json_agg(p), '[]')::text from (
          select * from found order by ${order(sql)} limit ${page.limit} offset ${page.offset}) p) as items`,
  );
  const { items, total } = firstRow(found);
  return { items: JSON.parse(items) as T[], total };
}
