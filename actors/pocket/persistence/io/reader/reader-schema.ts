import { CodedError } from '#runtime/errors.ts';
import type { Transaction } from '../database.ts';

/**
 * The stable functions run with their caller's privileges, because PostgreSQL does not inline a SECURITY DEFINER
 * function and could then not use indexes for the caller's conditions. A reader therefore needs SELECT on the tables
 * behind them. It gets no USAGE on the node's schema, so it cannot name those tables. It uses a second schema that
 * forwards to the stable objects.
 */

/** Functions that only other functions call. All others, and the views named `v_…`, are stable. */
const INTERNAL_FUNCTIONS = [
  'actor_addresses',
  'actor_key',
  'addresses_in',
  'amount_charged',
  'amount_of',
  'base_balance',
  'block_transactions',
  'fee_at',
  'group_addresses',
  'hash_keys',
  'index_positions',
  'index_positions_before',
  'index_positions_from',
  'integer_at',
  'lasting_values_at',
  'latest_unaddressed',
  'message_fee',
  'packet_json',
  'packet_message',
  'page_contains',
  'page_positions',
  'page_transactions',
  'pool_name',
  'queued_addresses',
  'raise_pruned',
  'scan_delegations_to',
  'scan_delegator_changes',
  'scan_opening_balances',
  'scan_positions',
  'scan_recorded_changes',
  'scan_slashes',
  'scan_uptime',
  'scan_last_pause',
  'scan_votes',
  'segment_positions',
  'stored_blocks',
  'tail_positions',
  'unrecorded_change_at',
  'unrecorded_changes',
  'unrecorded_fee',
  'value_at',
  'values_at',
];

/** The comment on the schema and on its roles. Objects without it belong to someone else, and are left alone. */
export const READER_MARK = 'Managed by potoroo db reader';

export function readerSchemaOf(schema: string): string {
  return `${schema}_reader`;
}

/** Creates the reader schema, or what is missing in it. @throws DATABASE_READER_REFUSED */
export async function createReaderSchema(tx: Transaction, schema: string): Promise<void> {
  const name = readerSchemaOf(schema);
  if (await hasReaderSchema(tx, schema)) return addForwarders(tx, schema);
  if ((await tx()`select from pg_namespace where nspname = ${name}`).length > 0) {
    throw new CodedError('DATABASE_READER_REFUSED', `Schema ${name} already exists for another purpose. Rename it.`);
  }
  await tx().unsafe(`create schema "${name}"; comment on schema "${name}" is '${READER_MARK}'`);
  await addForwarders(tx, schema);
}

/** Runs migrations, which may replace or drop what the reader schema forwards to, and rebuilds that schema, if any. */
export async function withReaderSchemaRebuilt<T>(
  tx: Transaction,
  schema: string,
  migrate: () => Promise<T>,
): Promise<T> {
  if (!(await hasReaderSchema(tx, schema))) return migrate();
  const name = readerSchemaOf(schema);
  // CASCADE: a reader's temporary view must not keep the node from starting.
  await execute(
    tx,
    tx()`
    select format('drop view if exists %s cascade', oid::regclass) as statement from pg_class
    where relnamespace = ${name}::text::regnamespace and relkind = 'v'
    union all
    select format('drop function if exists %s cascade', oid::regprocedure) from pg_proc
    where pronamespace = ${name}::text::regnamespace`,
  );
  const result = await migrate();
  await addForwarders(tx, schema);
  await grantTables(tx, schema);
  return result;
}

/** Gives every role that may use the reader schema what the functions read. */
export function grantTables(tx: Transaction, schema: string): Promise<void> {
  return execute(
    tx,
    tx()`
    select distinct format('grant select on %s to %s', d.refobjid::regclass, a.grantee::regrole) as statement
    from pg_namespace n, aclexplode(n.nspacl) a,
      pg_proc p join pg_depend d on (d.classid, d.objid, d.refclassid) = ('pg_proc'::regclass, p.oid, 'pg_class'::regclass)
      join pg_class c on c.oid = d.refobjid and c.relnamespace = p.pronamespace
    where n.nspname = ${readerSchemaOf(schema)} and a.privilege_type = 'USAGE' and a.grantee not in (0, n.nspowner)
      and p.pronamespace = ${schema}::text::regnamespace`,
  );
}

export async function hasReaderSchema(tx: Transaction, schema: string): Promise<boolean> {
  const rows = await tx()`
    select from pg_namespace where nspname = ${readerSchemaOf(schema)} and obj_description(oid, 'pg_namespace') = ${READER_MARK}`;
  return rows.length > 0;
}

/** They are open to all, because USAGE on their schema decides who reaches them. The planner inlines them. */
function addForwarders(tx: Transaction, schema: string): Promise<void> {
  const name = readerSchemaOf(schema);
  return execute(
    tx,
    tx()`
    select format('create view %1$I.%2$I as select * from %3$I.%2$I; grant select on %1$I.%2$I to public',
      ${name}::text, relname, ${schema}::text) as statement
    from pg_class where relnamespace = ${schema}::text::regnamespace and relkind = 'v' and starts_with(relname, 'v_')
      and pg_has_role(relowner, 'usage') and to_regclass(format('%I.%I', ${name}::text, relname)) is null
    union all
    select format('create function %1$I.%2$I(%4$s) returns %5$s language sql stable begin atomic select * from %3$I.%2$I(%6$s); end',
      ${name}::text, proname, ${schema}::text, pg_get_function_arguments(oid), pg_get_function_result(oid),
      (select string_agg('$' || n, ', ' order by n) from generate_series(1, pronargs) n))
    from pg_proc where pronamespace = ${schema}::text::regnamespace and prosqlbody is not null and prokind = 'f' and provolatile <> 'v'
      and pg_has_role(proowner, 'usage') and proname <> all (string_to_array(${INTERNAL_FUNCTIONS.join()}, ','))
      and (proname, proargtypes) not in (select proname, proargtypes from pg_proc where pronamespace = ${name}::text::regnamespace)`,
  );
}

/** Runs the statements that a query lists. */
async function execute(tx: Transaction, listed: PromiseLike<readonly Record<string, unknown>[]>): Promise<void> {
  const statements = (await listed).map(({ statement }) => statement);
  if (statements.length > 0) await tx().unsafe(statements.join(';\n'));
}
