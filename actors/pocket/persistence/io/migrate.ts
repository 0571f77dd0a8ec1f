import type { Logger } from 'pino';
import { CodedError, hasCode } from '#runtime/errors.ts';
import { QUERY_CANCELED } from '#runtime/io/postgres/errors.ts';
import { version as softwareVersion } from '#runtime/io/process/version.ts';
import type { Database, Transaction } from './database.ts';
import { transactionWithLockRetries } from './migration-locks.ts';
import { MIGRATIONS } from './migrations/index.ts';
import { checksumOf, type Migration } from './migrations/migration.ts';
import type { Sql } from './pool.ts';
import { withReaderSchemaRebuilt } from './reader/reader-schema.ts';
import { applyDefinitions, type Definitions, hasDefinitions } from './schema/apply.ts';
import { DEFINITIONS_SQL } from './schema/index.ts';
import { lockSchema } from './schema-lock.ts';
import { shareAmongOwners } from './server/owners.ts';
import { requireServerSettings, type StorageOptions } from './server/server-settings.ts';

/** Readers wait while a migration holds its locks. One with a slower statement gets its own transaction. */
const QUICK_STATEMENT_MS = 1_000;
const DEPENDENT_OBJECTS = '2BP01';

/** A row of the table `migration`. */
export interface AppliedMigration {
  readonly version: number;
  readonly checksum: string;
}

/** The schema of one release. Up to 0.6.0, the migrations also defined the views and functions. */
export interface SchemaTarget {
  readonly migrations: readonly Migration[];
  readonly definitions?: Definitions;
}

export interface SchemaOptions extends StorageOptions {
  readonly schema: string;
  readonly log: Logger;
}

/** What earlier transactions of one run have done and found. */
interface Run extends SchemaOptions {
  readonly prepared: Set<Migration>;
  readonly slow: Set<Migration>;
}

/**
 * Brings the schema to the version of this program, one node at a time. Migrations share a transaction, unless one has
 * stored rows to convert or turns out to be slow. The views and functions are replaced in the last transaction.
 * @throws DATABASE_SCHEMA_NEWER, DATABASE_SCHEMA_CHANGED, DATABASE_SCHEMA_IN_USE, DATABASE_SCHEMA_MISPLACED,
 * DATABASE_SETTING
 */
export async function migrate(
  database: Database,
  options: SchemaOptions & { deadlineMs: number },
  target: SchemaTarget = { migrations: MIGRATIONS, definitions: { release: softwareVersion(), sql: DEFINITIONS_SQL } },
): Promise<void> {
  const { log } = options;
  const run: Run = { ...options, prepared: new Set(), slow: new Set() };
  const step = async (tx: Transaction): Promise<Migration | undefined> => {
    const next = await applyBatch(tx, target, run);
    if (next === undefined && target.definitions !== undefined) await shareAmongOwners(tx);
    return next;
  };
  for (let { deadlineMs } = options; ; deadlineMs = Number.POSITIVE_INFINITY) {
    try {
      const next = await transactionWithLockRetries(database, { deadlineMs, log }, step);
      if (next === undefined) return;
      if (!run.prepared.has(next)) await next.prepare?.(database, log);
      run.prepared.add(next);
    } catch (error) {
      if (!(error instanceof SlowMigration)) throw error;
      run.slow.add(error.migration);
    }
  }
}

/**
 * Builds an empty schema as another database had it, in the caller's transaction. The release that opens it applies its
 * own views and functions.
 * @throws DATABASE_SCHEMA_NEWER, DATABASE_SCHEMA_CHANGED, DATABASE_NOT_EMPTY, DATABASE_SETTING
 */
export async function createSchemaLike(
  tx: Transaction,
  applied: readonly AppliedMigration[],
  options: SchemaOptions,
): Promise<void> {
  const { schema, log } = options;
  requireKnownMigrations(applied, schema);
  if ((await openSchema(tx, options)).length > 0) {
    throw new CodedError(
      'DATABASE_NOT_EMPTY',
      `Schema ${schema} already holds a chain. Check --home. To replace that chain, move the home's database directory aside, or with database.url, ` +
        'set another database.schema. Never delete the signer directory.',
      { schema },
    );
  }
  await withReaderSchemaRebuilt(tx, schema, async () => {
    log.info({ schema }, 'creating the schema');
    for (const migration of MIGRATIONS.slice(0, applied.length)) await apply(tx, migration);
  });
}

class SlowMigration extends Error {
  readonly migration: Migration;

  constructor(migration: Migration) {
    super(`migration ${migration.version} is slow`);
    this.migration = migration;
  }
}

/** Applies the pending migrations that can share a transaction. @returns the first one that is left */
async function applyBatch(
  tx: Transaction,
  { migrations, definitions }: SchemaTarget,
  run: Run,
): Promise<Migration | undefined> {
  const { schema, log, prepared, slow } = run;
  const applied = await openSchema(tx, run);
  requireKnownMigrations(applied, schema, migrations);
  const pending = migrations.slice(applied.length);
  // A new schema has no rows and no readers.
  const isNew = applied.length === 0;
  const end = pending.findIndex(
    (migration, index) =>
      (!isNew && migration.prepare !== undefined && !prepared.has(migration)) ||
      (index > 0 && (slow.has(migration) || slow.has(pending[0]!))),
  );
  const batch = end < 0 ? pending : pending.slice(0, end);
  const next = pending[batch.length];
  // After a migration they are applied even if they are unchanged, because it may have dropped some to alter a table.
  const needsDefinitions =
    definitions !== undefined &&
    next === undefined &&
    (batch.length > 0 || !(await hasDefinitions(tx, definitions, schema)));
  if (batch.length === 0 && !needsDefinitions) return next;
  await withReaderSchemaRebuilt(tx, schema, async () => {
    if (isNew) log.info({ schema }, 'creating the schema');
    for (const migration of batch) {
      if (!isNew) log.info({ version: migration.version, name: migration.name }, 'migrating the schema');
      await (isNew || slow.has(migration) ? apply(tx, migration) : applyQuickly(tx, migration));
    }
    if (needsDefinitions) await applyDefinitions(tx, definitions, log);
  });
  return next;
}

/** @throws SlowMigration */
async function applyQuickly(tx: Transaction, migration: Migration): Promise<void> {
  await tx().unsafe(`set local statement_timeout = ${QUICK_STATEMENT_MS}`);
  await apply(tx, migration).catch((error: unknown) => {
    throw hasCode(error, QUERY_CANCELED) ? new SlowMigration(migration) : error;
  });
  await tx()`set local statement_timeout = 0`;
}

/** False if a command runs beside a node of an earlier release, whose schema it must not migrate. */
export async function isMigrated(sql: Sql, { version }: Migration): Promise<boolean> {
  return (await sql`select from migration where version = ${version}`).length > 0;
}

/** Locks the schema and creates it if it is new. @returns the migrations that it has */
async function openSchema(tx: Transaction, options: SchemaOptions): Promise<AppliedMigration[]> {
  const { schema } = options;
  await requireServerSettings(tx(), options);
  await tx()`set local statement_timeout = 0`;
  await lockSchema(tx);
  await requireNoStrayChain(tx(), schema);
  await tx()`create schema if not exists ${tx()(schema)}`;
  await tx()`
    create table if not exists migration (
      version integer primary key, name text not null, checksum text not null,
      applied_at timestamptz not null default now()
    )`;
  return readMigrations(tx());
}

export async function readMigrations(sql: Sql): Promise<AppliedMigration[]> {
  return [...(await sql<AppliedMigration[]>`select version, checksum from migration order by version`)];
}

/**
 * Behind a pooler that dropped `search_path`, version 0.1.0 created the configured schema but wrote its tables into
 * `public`. Starting from genesis next to that chain would look like a loss.
 * @throws DATABASE_SCHEMA_MISPLACED
 */
async function requireNoStrayChain(sql: Sql, schema: string): Promise<void> {
  const rows = await sql`
    select from pg_namespace n
    where n.nspname = ${schema} and not exists (select from pg_class c where c.relnamespace = n.oid)
      and (select count(*) from pg_tables
           where schemaname = 'public' and pg_has_role(tableowner, 'usage') and tablename in ('migration', 'genesis', 'proposal')) = 3`;
  if (rows.length === 0) return;
  throw new CodedError(
    'DATABASE_SCHEMA_MISPLACED',
    `Schema ${schema} is empty, but schema public holds a chain, probably written through a connection pooler. ` +
      `Set database.schema to "public" to keep using it, or run \`drop schema ${schema}\` to sync from genesis.`,
    { schema },
  );
}

/** @throws DATABASE_SCHEMA_NEWER, DATABASE_SCHEMA_CHANGED */
export function requireKnownMigrations(
  applied: readonly AppliedMigration[],
  schema: string,
  migrations: readonly Migration[] = MIGRATIONS,
): void {
  const newest = applied.at(-1)?.version ?? 0;
  if (newest > migrations.length) {
    throw new CodedError(
      'DATABASE_SCHEMA_NEWER',
      `schema ${schema} has version ${newest}, this program knows ${migrations.length}: ` +
        'upgrade Potoroo, or use another database.schema.',
      { schema, version: newest, known: migrations.length },
    );
  }
  for (const [index, { version, checksum }] of applied.entries()) {
    const migration = migrations[index];
    if (migration?.version === version && checksumOf(migration.sql) === checksum) continue;
    throw new CodedError(
      'DATABASE_SCHEMA_CHANGED',
      `schema ${schema} was built with a different migration ${version}, ` +
        'probably by a development version. Use another database.schema and let the node sync.',
      { schema, version },
    );
  }
}

async function apply(tx: Transaction, migration: Migration): Promise<void> {
  try {
    await tx().unsafe(migration.sql);
  } catch (cause) {
    if (!hasCode(cause, DEPENDENT_OBJECTS)) throw cause;
    const message =
      `Migration ${migration.version} cannot run: ${(cause as Error).message}. ` +
      'Drop the dependent objects, or rewrite them to use the public views, and start again.';
    throw new CodedError('DATABASE_SCHEMA_IN_USE', message, { version: migration.version }, { cause });
  }
  await tx()`
    insert into migration (version, name, checksum)
    values (${migration.version}, ${migration.name}, ${checksumOf(migration.sql)})`;
}
