import type { Sql } from '../pool.ts';

/**
 * Shrinks the embedded server's write-ahead log to its current segment. The server keeps up to `max_wal_size` for
 * reuse, which can be more than a small chain itself.
 */
export async function trimWal(sql: Sql): Promise<void> {
  // If the process dies before the reset, the server creates segments instead of recycling them, until the next run.
  await sql`alter system set wal_recycle = off`;
  await sql`select pg_reload_conf()`;
  try {
    // A checkpoint removes only segments that were written, so those kept for reuse are skipped through first.
    const [spare] = await sql<{ count: number }[]>`
      select count(*)::integer as count from pg_ls_waldir()
      where name ~ '^[0-9A-F]{24}$' and name >= pg_walfile_name(pg_current_wal_insert_lsn())`;
    for (let skipped = 0; skipped < spare!.count; skipped++) {
      // A switch does nothing in a segment that is still empty.
      await sql`select pg_current_xact_id()`;
      await sql`select pg_switch_wal()`;
    }
    await sql`checkpoint`;
  } finally {
    await sql`alter system reset wal_recycle`;
    await sql`select pg_reload_conf()`;
  }
}
