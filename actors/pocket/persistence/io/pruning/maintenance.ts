import type { Logger } from 'pino';
import type { Clock } from '#runtime/clock.ts';
import { CodedError } from '#runtime/errors.ts';
import { PERSISTENCE_ERRORS } from '../../errors.ts';
import { Database } from '../database.ts';
import { createPool, type Sql } from '../pool.ts';
import { toDatabaseError } from '../server/database-errors.ts';

/** How long a statement waits for another session, such as a user's long query. */
const LOCK_TIMEOUT_MS = 5_000;
/** How long to wait for another pruning run. An automatic pass takes seconds. */
const BUSY_WAIT_MS = 60_000;
const BUSY_RETRY_MS = 200;
/** Pruning years of blocks takes hours. */
const RUN_LIMIT_MS = 24 * 3_600_000;
/** The smallest pool: one connection writes, one reads. */
const CONNECTIONS = 2;
/** An arbitrary advisory lock key: "prune" in ASCII. */
const LOCK_SEED = 0x7072756e65n;

/** The connections of one pruning run. Blocks are never written through them. */
export interface Maintenance {
  /** For long statements that cannot run in a transaction. */
  readonly sql: Sql;
  readonly database: Database;
  pause(ms: number): Promise<void>;
}

interface MaintenanceOptions {
  readonly settings: { readonly url: string; readonly schema: string };
  readonly clock: Clock;
  readonly log: Logger;
  /** Closes the connections, which ends the run. */
  readonly signal: AbortSignal;
}

/**
 * Runs `work` as the only pruning run on the schema. The lock ends with its connection, so a killed process leaves
 * none.
 * @throws PRUNE_BUSY
 */
export async function withMaintenance<T>(
  { settings, clock, log, signal }: MaintenanceOptions,
  work: (maintenance: Maintenance) => Promise<T>,
): Promise<T> {
  const pool = createPool({ ...settings, clock }, 1, RUN_LIMIT_MS);
  const database = new Database({ ...settings, poolSize: CONNECTIONS, clock, log, onRetry: () => undefined });
  const close = () => Promise.all([pool.close(0), database.close()]);
  const pause = (ms: number) => new Promise<void>((resolve) => clock.after(ms, resolve));
  signal.addEventListener('abort', close);
  try {
    return await pool.use(RUN_LIMIT_MS, async (sql) => {
      await sql`select set_config('lock_timeout', ${String(LOCK_TIMEOUT_MS)}, false), set_config('enable_seqscan', 'on', false)`;
      const deadlineMs = clock.monotonicMs() + BUSY_WAIT_MS;
      while (!(await tryLock(sql))) {
        if (clock.monotonicMs() > deadlineMs) throw new CodedError('PRUNE_BUSY', PERSISTENCE_ERRORS.PRUNE_BUSY);
        await pause(BUSY_RETRY_MS);
      }
      return work({ sql, database, pause });
    });
  } catch (error) {
    throw toDatabaseError(error, database.address);
  } finally {
    signal.removeEventListener('abort', close);
    await close();
  }
}

async function tryLock(sql: Sql): Promise<boolean> {
  const [row] = await sql<{ held: boolean }[]>`
    select pg_try_advisory_lock(hashtextextended(current_setting('search_path'), ${LOCK_SEED})) as held`;
  return row!.held;
}

/**
 * Waits for the transactions that are open now, because the server keeps deleted rows as long as one of them may read
 * them.
 * @returns false if one did not end in time
 */
export async function awaitOpenTransactions({ sql, pause }: Maintenance): Promise<boolean> {
  const list = () => sql<{ id: string }[]>`
    select l.virtualxid as id from pg_locks l join pg_stat_activity a using (pid)
    where l.locktype = 'virtualxid' and l.mode = 'ExclusiveLock' and l.pid <> pg_backend_pid()
      and a.datname = current_database() and a.usesysid is not null`;
  let open = [...(await list())];
  for (let waitedMs = 0; open.length > 0 && waitedMs < LOCK_TIMEOUT_MS; waitedMs += BUSY_RETRY_MS) {
    await pause(BUSY_RETRY_MS);
    const now = new Set((await list()).map(({ id }) => id));
    open = open.filter(({ id }) => now.has(id));
  }
  return open.length === 0;
}
