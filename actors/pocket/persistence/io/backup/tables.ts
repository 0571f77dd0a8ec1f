import { isDeepStrictEqual } from 'node:util';
import { CodedError } from '#runtime/errors.ts';
import { readMigrations, requireKnownMigrations } from '../migrate.ts';
import { type TableLayout, tableLayoutsAt } from '../migrations/table-layouts.ts';
import type { Sql } from '../pool.ts';
import { type BackupHeader, type BackupTable, IDENTIFIER, invalidBackup } from './backup.ts';

interface CatalogTable extends TableLayout {
  /** The login sees all of its rows. */
  readonly isReadable: boolean;
  /** It has the same owner as the table `migration`. */
  readonly hasSameOwner: boolean;
}

/**
 * The tables to back up: all of the schema's version, whichever role owns them. An operator's table is added unless
 * another role owns it, the login cannot read it, or its names need quotes.
 * @throws DATABASE_SCHEMA_NEWER, DATABASE_SCHEMA_CHANGED, DATABASE_REFUSED
 */
export async function listTables(sql: Sql): Promise<TableLayout[]> {
  const migrations = await readMigrations(sql);
  requireKnownMigrations(migrations, 'of the node');
  const required = tableLayoutsAt(migrations.length);
  const catalog = new Map((await readCatalog(sql)).map((table) => [table.name, table]));
  for (const layout of required) {
    requireReadable(layout, catalog.get(layout.name));
    catalog.delete(layout.name);
  }
  const additional = [...catalog.values()].filter(
    ({ name, columns, isReadable, hasSameOwner }) =>
      isReadable && hasSameOwner && [name, ...columns].every((identifier) => IDENTIFIER.test(identifier)),
  );
  return [...required, ...additional.map(({ name, columns }) => ({ name, columns }))];
}

/** Omits the two tables that describe the schema, because a restore builds the schema again. */
function readCatalog(sql: Sql): Promise<readonly CatalogTable[]> {
  return sql<CatalogTable[]>`
    select c.relname as name, c.relowner = m.relowner as "hasSameOwner",
      has_table_privilege(c.oid, 'select') and not row_security_active(c.oid) as "isReadable",
      json_agg(a.attname order by a.attnum) as columns
    from pg_class m join pg_class c using (relnamespace) join pg_attribute a on a.attrelid = c.oid
    where m.oid = 'migration'::regclass and c.relname not in ('migration', 'definitions')
      and c.relkind in ('r', 'p') and not c.relispartition
      and a.attnum > 0 and not a.attisdropped and a.attgenerated = ''
    group by 1, 2, 3 order by 1`;
}

function requireReadable({ name, columns }: TableLayout, found: CatalogTable | undefined): void {
  if (found === undefined || !columns.every((column) => found.columns.includes(column))) {
    const message =
      `The database lacks table ${name} or one of its columns, so a backup could not be restored. ` +
      'Undo that change, or restore an earlier backup.';
    throw new CodedError('DATABASE_SCHEMA_CHANGED', message, { table: name });
  }
  if (found.isReadable) return;
  const message =
    `The user of database.url may not read all rows of table ${name}, so a backup would be incomplete. ` +
    "Use the login of the table's owner, or a member of that role.";
  throw new CodedError('DATABASE_REFUSED', message, { table: name });
}

/**
 * The node's tables in a backup.
 * @throws BACKUP_INVALID unless it has every table of its schema version
 */
export function requireNodeTables({ tables, migrations }: BackupHeader): BackupTable[] {
  return tableLayoutsAt(migrations.length).map(({ name, columns }) => {
    const table = tables.find((found) => found.name === name);
    if (table !== undefined && isDeepStrictEqual(table.columns, columns)) return table;
    throw invalidBackup(
      `The backup lacks table ${name} with the columns of schema version ${migrations.length}, ` +
        'and cannot be restored. Make a new backup.',
    );
  });
}

export function quoteAll(names: readonly string[]): string {
  return names.map((name) => `"${name}"`).join(', ');
}
