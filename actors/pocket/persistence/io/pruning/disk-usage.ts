import { statfs } from 'node:fs/promises';
import type { Sql } from '../pool.ts';

export interface TableSize {
  readonly name: string;
  /** The rows, including values that are stored out of line. */
  readonly rowBytes: number;
  readonly indexBytes: number;
}

export interface VolumeSize {
  /** Available to this user. */
  readonly freeBytes: number;
  readonly totalBytes: number;
}

/** The file sizes of the tables in the chain's schema. */
export async function readTableSizes(sql: Sql): Promise<TableSize[]> {
  const rows = await sql<TableSize[]>`
    select c.relname as name, coalesce(pg_table_size(c.oid), 0)::float8 as "rowBytes",
      coalesce(pg_indexes_size(c.oid), 0)::float8 as "indexBytes"
    from pg_class c join pg_namespace n on n.oid = c.relnamespace
    where n.nspname = current_schema() and c.relkind = 'r' order by 1`;
  return [...rows];
}

export function sumSizes(tables: readonly TableSize[]): number {
  return tables.reduce((sum, { rowBytes, indexBytes }) => sum + rowBytes + indexBytes, 0);
}

/** The size of the server's write-ahead log, or null if the role may not see it. */
export async function readWalBytes(sql: Sql): Promise<number | null> {
  const [may] = await sql<{ see: boolean }[]>`select has_function_privilege('pg_ls_waldir()', 'execute') as see`;
  if (may?.see !== true) return null;
  const [row] = await sql<{ bytes: number }[]>`select coalesce(sum(size), 0)::float8 as bytes from pg_ls_waldir()`;
  return row!.bytes;
}

/** The file system that holds a directory, or null if the directory is not accessible. */
export async function readVolume(directory: string): Promise<VolumeSize | null> {
  const found = await statfs(directory).catch(() => null);
  return found && { freeBytes: found.bavail * found.bsize, totalBytes: found.blocks * found.bsize };
}
