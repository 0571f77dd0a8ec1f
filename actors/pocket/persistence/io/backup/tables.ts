import type { Sql } from '../pool.ts';
import { IDENTIFIER } from './backup.ts';

export interface TableLayout {
  readonly name: string;
  /** Without generated ones. */
  readonly columns: string[];
}

/**
 * The tables that may be the node's, at the version that the schema has. They come from the catalog, so that none is
 * missed. An operator's table is among them unless another role owns it or its names need quotes. The two tables
 * that describe the schema are not, because a restore builds the schema again.
 */
export async function listTables(sql: Sql): Promise<TableLayout[]> {
  const rows = await sql<{ name: string; columns: string }[]>`
    select c.relname as name, string_agg(a.attname, ',' order by a.attnum) as columns
    from pg_class m join pg_class c using (relnamespace, relowner) join pg_attribute a on a.attrelid = c.oid
    where m.oid = 'migration'::regclass and c.relname not in ('migration', 'definitions')
      and c.relkind in ('r', 'p') and not c.relispartition
      and a.attnum > 0 and not a.attisdropped and a.attgenerated = ''
    group by 1 having bool_and(c.relname ~ ${IDENTIFIER.source} and a.attname ~ ${IDENTIFIER.source}) order by 1`;
  return rows.map(({ name, columns }) => ({ name, columns: columns.split(',') }));
}

export function quoteAll(names: readonly string[]): string {
  return names.map((name) => `"${name}"`).join(', ');
}
