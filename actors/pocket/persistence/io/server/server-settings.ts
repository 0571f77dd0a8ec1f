import { CodedError } from '#runtime/errors.ts';
import type { Sql } from '../pool.ts';

/** Required settings that a session cannot change. */
const SERVER_SETTINGS = [
  {
    setting: 'fsync',
    needed: 'on',
    isForDurability: true,
    otherwise: 'a power failure can lose blocks that the node voted for',
    fix: 'run `alter system set fsync = on`, then `select pg_reload_conf()`',
  },
  {
    setting: 'full_page_writes',
    needed: 'on',
    isForDurability: true,
    otherwise: 'a power failure can corrupt tables',
    fix: 'run `alter system set full_page_writes = on`, then `select pg_reload_conf()`',
  },
  {
    setting: 'server_encoding',
    needed: 'UTF8',
    isForDurability: false,
    otherwise: 'some transaction text cannot be stored',
    fix: "run `create database NAME encoding 'UTF8' template template0`, and name it in database.url",
  },
] as const;

const DURABLE_STORAGE_HINT =
  ' If a managed service guarantees durability in its storage layer instead, set database.durable_storage to true.';

export interface StorageOptions {
  /** `database.durable_storage`: the settings for durability are not required. */
  readonly hasDurableStorage?: boolean;
}

/** @throws DATABASE_SETTING */
export async function requireServerSettings(sql: Sql, { hasDurableStorage }: StorageOptions): Promise<void> {
  const [row] = await sql<{ fsync: string; full_page_writes: string; server_encoding: string }[]>`
    select current_setting('fsync') as fsync, current_setting('full_page_writes') as full_page_writes,
      current_setting('server_encoding') as server_encoding`;
  for (const { setting, needed, isForDurability, otherwise, fix } of SERVER_SETTINGS) {
    const value = row?.[setting];
    if (value === needed || (isForDurability && hasDurableStorage)) continue;
    const hint = isForDurability ? DURABLE_STORAGE_HINT : '';
    const message = `The database has ${setting} = ${value}, so ${otherwise}. To fix this, ${fix}.${hint}`;
    throw new CodedError('DATABASE_SETTING', message, { setting, value });
  }
}
