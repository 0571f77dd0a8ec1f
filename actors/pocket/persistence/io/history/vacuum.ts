import type { Sql } from '../pool.ts';

/** Above this size, a vacuum could exceed the statement timeout, and a minute's dead rows no longer matter. */
const SMALL_TABLE_BYTES = 256n * 2n ** 20n;

/** Frees the space of deleted rows for reuse. Autovacuum does that only once a minute. */
export async function vacuumIfSmall(sql: Sql, table: 'checkpoint_page' | 'index_page'): Promise<void> {
  const [row] = await sql<{ bytes: bigint }[]>`select pg_relation_size(${table}::text::regclass) as bytes`;
  if (row!.bytes <= SMALL_TABLE_BYTES) await sql.unsafe(`vacuum (skip_locked, truncate false) ${table}`);
}

/** The tables whose large values are most of what a busy chain writes. PostgreSQL stores those in a TOAST table. */
const TOASTED_TABLES = ['block_page', 'state_value'];
/**
 * By default, autovacuum rewrites the new rows of a young table every minute, to mark them as visible to all. Index-only
 * scans need that mark, and a TOAST table has none. The triggers for dead rows and for old transaction IDs stay as they are.
 * This saves a saturated validator 2 % of its CPU time, but only postpones the work for pages that are never pruned.
 */
const TOAST_OPTIONS = {
  // About 1 GB, so that no vacuum has a large backlog. What is pruned sooner is never rewritten.
  autovacuum_vacuum_insert_threshold: 500_000,
  // A stored value never changes, so its first vacuum can also be its last.
  autovacuum_freeze_min_age: 0,
};

/**
 * Sets the options that the node's own tables lack, so an operator's value stays. This is no migration, because the
 * schema works without it, and a start must not wait for a running vacuum.
 * @returns false if a table was locked, so that the call must be repeated
 */
export async function setVacuumOptions(sql: Sql): Promise<boolean> {
  const missing = await findMissingOptions(sql);
  for (const { table, option, value } of missing) {
    await sql.unsafe(`do $$ begin
      lock table ${table} in share update exclusive mode nowait;
      alter table ${table} set (toast.${option} = ${value});
    exception when lock_not_available then null; end $$`);
  }
  return missing.length === 0 || (await findMissingOptions(sql)).length === 0;
}

/** An option of a table also applies to its TOAST table. */
async function findMissingOptions(sql: Sql): Promise<{ table: string; option: string; value: number }[]> {
  const owned = await sql<{ name: string; options: string | null }[]>`
    select c.relname as name, array_to_string(c.reloptions || t.reloptions, ' ') as options
    from pg_class c join pg_class t on t.oid = c.reltoastrelid
    where c.oid = any (string_to_array(${TOASTED_TABLES.join()}, ',')::regclass[]) and pg_has_role(c.relowner, 'usage')`;
  return owned.flatMap(({ name, options }) =>
    Object.entries(TOAST_OPTIONS)
      .filter(([option]) => !options?.includes(`${option}=`))
      .map(([option, value]) => ({ table: name, option, value })),
  );
}
