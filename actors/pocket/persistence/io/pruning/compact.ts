import type { Transaction } from '../database.ts';
import type { Sql } from '../pool.ts';
import { lockSchema } from '../schema-lock.ts';
import { TableBusy } from '../server/database-errors.ts';
import { readTableSizes } from './disk-usage.ts';
import { awaitOpenTransactions, type Maintenance } from './maintenance.ts';

/**
 * Returns the space of deleted rows to the operating system while the node runs. VACUUM only shortens a file whose end
 * is empty, and VACUUM FULL locks the table for a whole copy. So the remaining rows are moved to the front of the file
 * in small batches, which needs almost no free disk. No step waits for a lock that a reader holds, so a long query
 * cannot make commits queue behind this work.
 *
 * Dropping partitions would be cheaper, but it needs a lock that waits for readers while commits queue behind it, and
 * fixed ranges would free nothing on a short chain.
 */

/** Less than this is not worth moving rows for. */
const MIN_WASTE_BYTES = 128 * 1024;
/** A commit may wait for one batch: a few milliseconds. */
const BATCH_BYTES = 512 * 1024;
/** Bounds a batch whose rows are small and whose large values are stored out of line. */
const MAX_BATCH_PAGES = 32;
/** The header and line pointer of a row. */
const ROW_OVERHEAD_BYTES = 28;
/** A row that is written meanwhile can land at the end of the file. */
const MAX_ROUNDS = 3;
const LOCK_RETRY_MS = 20;
/** Autovacuum can hold a table for a long time, and gives way only to a session that waits, as VACUUM does. */
const ATTEMPTS_PER_VACUUM = 50;
const MAX_LOCK_ATTEMPTS = 500;

interface Usage {
  readonly fileBytes: number;
  readonly liveBytes: number;
}

/**
 * Makes the space of a table's deleted rows reusable, and shrinks its files if they are mostly empty.
 * @param minWaste the empty fraction from which the files are shrunk
 */
export async function compactTable(
  maintenance: Maintenance,
  table: string,
  { minWaste, onProgress }: { minWaste: number; onProgress(text: string): void },
): Promise<void> {
  const { sql } = maintenance;
  const before = await readUsage(sql, table);
  await vacuum(sql, table);
  const isWasteful = ({ fileBytes, liveBytes }: Usage): boolean =>
    fileBytes - liveBytes > Math.max(MIN_WASTE_BYTES, minWaste * fileBytes);
  if (!isWasteful(before) || (await isReferenced(sql, table))) return;
  onProgress(`compacting table ${table}`);
  let usage = await readUsage(sql, table);
  for (let round = 0; round < MAX_ROUNDS && isWasteful(usage); round++) {
    await slideRows(maintenance, table, usage);
    const { fileBytes } = usage;
    usage = await readUsage(sql, table);
    // Rows that do not fill their pages look like waste.
    if (round > 0 && usage.fileBytes >= fileBytes) break;
  }
  // A snapshot may have begun meanwhile. The rebuild would wait for it until the server logs an error.
  if (!(await awaitOpenTransactions(maintenance))) throw new TableBusy(`a long transaction can read table ${table}`);
  await rebuildIndexes(sql, table);
}

/** Drops the indexes that an interrupted rebuild left behind. Writes would go on maintaining them. */
export async function dropUnfinishedIndexes(sql: Sql, tables: readonly string[]): Promise<void> {
  const indexes = await sql<{ name: string }[]>`
    select c.relname as name from pg_index i join pg_class c on c.oid = i.indexrelid
    where i.indrelid = any(${`{${tables.join()}}`}::text::regclass[]) and not i.indisvalid and c.relname ~ '_cc(new|old)[0-9]*$'`;
  for (const { name } of indexes) await sql`drop index concurrently if exists ${sql(name)}`;
}

/** True if an operator's foreign key refers to the table. Moving a row would violate it or delete referring rows. */
async function isReferenced(sql: Sql, table: string): Promise<boolean> {
  return (await sql`select from pg_constraint where confrelid = quote_ident(${table})::regclass`).length > 0;
}

async function readUsage(sql: Sql, table: string): Promise<Usage> {
  const columns = await sql<{ name: string }[]>`
    select quote_ident(attname) as name from pg_attribute
    where attrelid = quote_ident(${table})::regclass and attnum > 0 and not attisdropped`;
  const [row] = await sql<{ bytes: number }[]>`
    select coalesce(sum(${sql.unsafe(rowSize(columns))}), 0)::float8 as bytes from ${sql(table)}`;
  const size = (await readTableSizes(sql)).find(({ name }) => name === table);
  return { fileBytes: size?.rowBytes ?? 0, liveBytes: row!.bytes };
}

/** By column, because the size of a whole row would load its out-of-line values. */
function rowSize(columns: readonly { name: string }[]): string {
  return [ROW_OVERHEAD_BYTES, ...columns.map(({ name }) => `coalesce(pg_column_size(${name}), 0)`)].join(' + ');
}

async function vacuum(sql: Sql, table: string): Promise<void> {
  await sql`vacuum (index_cleanup on) ${sql(table)}`;
}

/** Rewrites every row, first page first. The server puts each one into the first free space of the file. */
async function slideRows(maintenance: Maintenance, table: string, { fileBytes, liveBytes }: Usage): Promise<void> {
  const { sql } = maintenance;
  const [file] = await sql<{ pages: number; used: number }[]>`
    select (pg_relation_size(quote_ident(${table})) / current_setting('block_size')::integer)::float8 as pages,
      count(distinct (ctid::text::point)[0])::float8 as used from ${sql(table)}`;
  const { pages, used } = file!;
  const pageBytes = liveBytes / Math.max(1, used);
  const batchPages = Math.max(1, Math.min(MAX_BATCH_PAGES, Math.floor(BATCH_BYTES / pageBytes)));
  // Rows that were moved already have this transaction ID or a later one.
  const [start] = await sql<{ xid: string }[]>`select pg_current_xact_id()::xid::text as xid`;
  let movedBytes = 0;
  for (let page = 0; page < pages; page += batchPages) {
    const moved = await moveBatch(maintenance, table, { from: page, to: page + batchPages, before: start!.xid });
    if (moved > 0) movedBytes += batchPages * pageBytes;
    // The space that rows left becomes free only now. Without it, the file would grow.
    if (movedBytes < (fileBytes - liveBytes) / 2) continue;
    await vacuum(sql, table);
    movedBytes = 0;
  }
  await vacuum(sql, table);
}

/** The lock excludes writers, which would otherwise miss a row that they update or delete while it moves. */
async function moveBatch(
  { sql, database, pause }: Maintenance,
  table: string,
  { from, to, before }: { from: number; to: number; before: string },
): Promise<number> {
  const move = async (tx: Transaction): Promise<number | null> => {
    await lockSchema(tx);
    // A crash may undo the move, which loses nothing.
    await tx()`set local synchronous_commit = off`;
    if (!(await tryLockTable(tx, table))) return null;
    const { count } = await tx()`
      with moved as (
        delete from ${tx()(table)} where ctid >= ${`(${from},0)`}::text::tid and ctid < ${`(${to},0)`}::text::tid
          and age(xmin) > age(${before}::text::xid) returning *)
      insert into ${tx()(table)} overriding system value select * from moved`;
    return count;
  };
  for (let attempt = 1; ; attempt++) {
    const moved = await database.longTransaction(move);
    if (moved !== null) return moved;
    if (attempt === MAX_LOCK_ATTEMPTS) throw new TableBusy(`another session keeps writing to table ${table}`);
    await (attempt % ATTEMPTS_PER_VACUUM === 0 ? vacuum(sql, table) : pause(LOCK_RETRY_MS));
  }
}

/** The server catches the refusal. As an error, it would be in its log, and `Database` would take it for an outage. */
async function tryLockTable(tx: Transaction, table: string): Promise<boolean> {
  await tx().unsafe(`
    do $$ begin lock table "${table}" in share row exclusive mode nowait;
    exception when lock_not_available then null; end $$`);
  const held = await tx()`
    select from pg_locks
    where pid = pg_backend_pid() and relation = quote_ident(${table})::regclass and mode = 'ShareRowExclusiveLock'`;
  return held.length > 0;
}

/** Not `reindex table`: only a superuser could drop what that leaves of an out-of-line index after an interruption. */
async function rebuildIndexes(sql: Sql, table: string): Promise<void> {
  const indexes = await sql<{ name: string }[]>`
    select c.relname as name from pg_index i join pg_class c on c.oid = i.indexrelid
    where i.indrelid = quote_ident(${table})::regclass and i.indisvalid`;
  for (const { name } of indexes) await sql`reindex index concurrently ${sql(name)}`;
}
