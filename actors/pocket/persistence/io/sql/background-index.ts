import type { Sql } from '../pool.ts';

/** False if the index is missing, or its build was interrupted. */
export async function isIndexValid(sql: Sql, name: string): Promise<boolean> {
  return (await sql`select from pg_index where indexrelid = to_regclass(${name}) and indisvalid`).length > 0;
}

/** Builds an index while blocks are committed. It waits for open transactions, and no reader or commit waits for it. */
export async function buildIndex(sql: Sql, name: string, definition: string): Promise<void> {
  await sql`set lock_timeout = 0`;
  await sql.unsafe(`drop index concurrently if exists ${name}`);
  await sql.unsafe(`create index concurrently ${name} ${definition}`);
}
