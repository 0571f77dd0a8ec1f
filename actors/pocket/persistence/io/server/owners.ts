import type { Transaction } from '../database.ts';
import { MIGRATIONS } from '../migrations/index.ts';
import { tableLayoutsAt } from '../migrations/table-layouts.ts';

/** A table or view belongs to the login that ran its migration, so the objects of one node can have several owners. */

const tableNames = (): string =>
  tableLayoutsAt(MIGRATIONS.length)
    .map(({ name }) => name)
    .join();

/**
 * Lets the owners of the node's tables and views read each other's. A view or a SECURITY DEFINER function keeps its owner
 * when an upgrade replaces it, and reads the upgrade's new tables with that owner's privileges.
 */
export async function shareAmongOwners(tx: Transaction): Promise<void> {
  const grants = await tx()<{ statement: string }[]>`
    with own as materialized (
      select oid, relowner from pg_class
      where oid in (select to_regclass(unnest(names || string_to_array(${tableNames()}, ','))) from definitions)
        and relkind in ('r', 'v'))
    select format('grant select on %s to %s', own.oid::regclass, other.relowner::regrole) as statement
    from own, (select distinct relowner from own) other
    where pg_has_role(own.relowner, 'usage') and not has_table_privilege(other.relowner, own.oid, 'select')`;
  for (const { statement } of grants) await tx().unsafe(statement);
}

/** Whether a role owns one of the node's tables. */
export async function isTableOwner(tx: Transaction, role: string): Promise<boolean> {
  const tables = await tx()`
    select from pg_tables
    where schemaname = current_schema() and tableowner = ${role} and tablename = any (string_to_array(${tableNames()}, ','))`;
  return tables.length > 0;
}
