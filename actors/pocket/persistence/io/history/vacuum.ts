import type { Sql } from '../pool.ts';

/** Above this size, a vacuum could exceed the statement timeout, and a minute's dead rows no longer matter. */
const SMALL_TABLE_BYTES = 256n * 2n ** 20n;

/** Frees the space of deleted rows for reuse. Autovacuum does that only once a minute. */
export async function vacuumIfSmall(sql: Sql, table: 'checkpoint_page' | 'index_page'): Promise<void> {
  const [row] = await sql<{ bytes: bigint }[]>`select pg_relation_size(${table}::text::regclass) as bytes`;
  if (row!.bytes <= SMALL_TABLE_BYTES) await sql.unsafe(`vacuum (skip_locked, truncate false) ${table}`);
}
