import { pino } from 'pino';
import { systemClock } from '#runtime/clock.ts';
import { Database } from '../io/database.ts';
import { migrate } from '../io/migrate.ts';
import { MIGRATIONS } from '../io/migrations/index.ts';

/** The last schema version with a row per transaction (table `tx`) and per balance (table `account`). */
export const ROW_VERSION = 14;

const log = pino({ level: 'silent' });

export function openDatabase(url: string, schema = 'potoroo', onRetry = (): void => undefined): Database {
  return new Database({ url, schema, poolSize: 2, clock: systemClock, log, onRetry });
}

export async function withDatabase<T>(
  url: string,
  schema: string,
  work: (database: Database) => Promise<T>,
): Promise<T> {
  await using database = openDatabase(url, schema);
  return await work(database);
}

/** Creates a schema of a version, or migrates it to that version. */
export function migrateSchema(url: string, schema: string, version = MIGRATIONS.length): Promise<void> {
  const options = { schema, hasDurableStorage: true, deadlineMs: Number.POSITIVE_INFINITY, log };
  const target = version < MIGRATIONS.length ? { migrations: MIGRATIONS.slice(0, version) } : undefined;
  return withDatabase(url, schema, (database) => migrate(database, options, target));
}
