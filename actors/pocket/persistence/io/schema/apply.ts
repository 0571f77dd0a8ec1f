import type { Logger } from 'pino';
import { CodedError } from '#runtime/errors.ts';
import type { Transaction } from '../database.ts';
import { MIGRATIONS } from '../migrations/index.ts';
import { checksumOf } from '../migrations/migration.ts';

/** The views and functions of one release. */
export interface Definitions {
  /** The version of the software, such as 0.7.0. */
  readonly release: string;
  readonly sql: string;
}

/** The row of table `definitions`. */
interface AppliedDefinitions {
  readonly release: string;
  readonly checksum: string;
  /** Separated by commas. */
  readonly names: string;
}

/**
 * Whether the schema has exactly these definitions.
 * @throws DATABASE_SCHEMA_NEWER if it has others from a later release
 */
export async function hasDefinitions(tx: Transaction, { release, sql }: Definitions, schema: string): Promise<boolean> {
  const applied = await readApplied(tx);
  if (applied === undefined) return false;
  if (applied.checksum === checksumOf(sql)) return true;
  if (!isLaterRelease(applied.release, release)) return false;
  throw new CodedError(
    'DATABASE_SCHEMA_NEWER',
    `schema ${schema} has the views of Potoroo ${applied.release}, and this is ${release}: ` +
      'upgrade Potoroo, or use another database.schema.',
    { schema, release: applied.release },
  );
}

/**
 * Replaces all views and functions in place, so each keeps its grants and whatever depends on it. The caller holds the
 * schema's lock, and has run all migrations.
 * @throws DATABASE_SCHEMA_IN_USE
 */
export async function applyDefinitions(tx: Transaction, { release, sql }: Definitions, log: Logger): Promise<void> {
  const applied = await readApplied(tx);
  const names = namesIn(sql);
  // Only development builds share a version, and nothing tells which of two is the later one.
  if (applied?.release === release) log.warn({ release }, 'replacing the SQL views of another build of this release');
  else log.info({ release }, 'updating the SQL views');
  await requireFreeNames(tx, names, applied);
  await lockViews(tx, names);
  await tx().unsafe(sql);
  await tx()`
    insert into definitions (release, checksum, names) values (${release}, ${checksumOf(sql)}, string_to_array(${names.join()}, ','))
    on conflict (id) do update
    set release = excluded.release, checksum = excluded.checksum, names = array(select distinct unnest(definitions.names || excluded.names))`;
}

async function readApplied(tx: Transaction): Promise<AppliedDefinitions | undefined> {
  const [row] = await tx()<
    AppliedDefinitions[]
  >`select release, checksum, array_to_string(names, ',') as names from definitions`;
  return row;
}

/** A suffix such as `-rc.1` is ignored. */
function isLaterRelease(one: string, other: string): boolean {
  const numbers = (release: string): string => release.replace(/[-+].*/, '');
  return numbers(one).localeCompare(numbers(other), 'en', { numeric: true }) > 0;
}

/** The views and functions that some statements define, in their order. */
function namesIn(sql: string): string[] {
  return [...new Set([...sql.matchAll(/create (?:or replace )?(?:view|function) (\w+)/g)].map((match) => match[1]!))];
}

/** A new definition must not replace an object that the operator has created under its name. */
async function requireFreeNames(
  tx: Transaction,
  names: readonly string[],
  applied: AppliedDefinitions | undefined,
): Promise<void> {
  const own = applied?.names.split(',') ?? MIGRATIONS.flatMap(({ sql }) => namesIn(sql));
  const added = names.filter((name) => !own.includes(name));
  const rows = await tx()<{ name: string }[]>`
    select o.name from (select relname, relnamespace from pg_class union select proname, pronamespace from pg_proc) o (name, namespace)
    join pg_namespace n on n.oid = o.namespace
    where n.nspname = current_schema() and o.name = any (string_to_array(${added.join()}, ',')) order by 1`;
  if (rows.length === 0) return;
  const taken = rows.map(({ name }) => name);
  throw new CodedError(
    'DATABASE_SCHEMA_IN_USE',
    `This release adds views or functions whose names are taken: ${taken.join(', ')}. ` +
      'Rename your own objects, or move them to another schema, and start again.',
    { names: taken },
  );
}

/**
 * A query locks a view before those that it is built on. In the order of their definitions, a steady stream of queries
 * would therefore deadlock with every attempt. The ALTER changes nothing: LOCK would also lock the tables behind a view.
 */
async function lockViews(tx: Transaction, names: readonly string[]): Promise<void> {
  const views = await tx()<
    { name: string }[]
  >`select viewname as name from pg_views where schemaname = current_schema()`;
  const outerFirst = names.toReversed().filter((name) => views.some((view) => view.name === name));
  await tx().unsafe(outerFirst.map((name) => `alter view ${name} reset (check_option);`).join(''));
}
