import { setTimeout as sleep } from 'node:timers/promises';
import type { Logger } from 'pino';
import { backoffMs } from '#runtime/util/backoff.ts';
import type { Database, Transaction } from './database.ts';
import { isLockTimeout } from './server/database-errors.ts';

/** New queries queue behind a session that waits for an exclusive lock, so this is also their longest delay. */
const LOCK_TIMEOUT_MS = 250;
/** Autovacuum gives way only to a session that has waited for `deadlock_timeout`, one second by default. */
const AUTOVACUUM_LOCK_TIMEOUT_MS = 1_500;
const POLL_MS = 50;
const MAX_PAUSE_MS = 2_000;
/** Building an index on a table of years takes hours. */
const ATTEMPT_MS = 7 * 24 * 3_600_000;

/** A session that holds a lock. Background processes of the server have no user. */
interface Blocker {
  readonly pid: number;
  readonly user: string | null;
  readonly application: string;
}

/**
 * Runs a transaction that changes the schema. If it cannot get a lock quickly, it is rolled back, so that readers go
 * on, and retried without limit. Each retry logs the sessions in the way.
 */
export async function transactionWithLockRetries<T>(
  database: Database,
  { deadlineMs, log }: { deadlineMs: number; log: Logger },
  work: (tx: Transaction) => Promise<T>,
): Promise<T> {
  let blockers: readonly Blocker[] = [];
  const attempt = async (tx: Transaction): Promise<T> => {
    const isAutovacuum = blockers.length > 0 && blockers.every(({ user }) => user === null);
    const timeoutMs = isAutovacuum ? AUTOVACUUM_LOCK_TIMEOUT_MS : LOCK_TIMEOUT_MS;
    const [session] = await tx()<{ pid: number }[]>`
      select pg_backend_pid() as pid, set_config('lock_timeout', ${String(timeoutMs)}, true)`;
    const stopWatching = watchBlockers(database, session!.pid);
    try {
      return await work(tx);
    } catch (error) {
      // `Database` would take the server's own error for an outage.
      throw isLockTimeout(error) ? new LockUnavailable() : error;
    } finally {
      blockers = await stopWatching();
    }
  };
  for (let retries = 0; ; retries++) {
    try {
      return await database.transaction(retries === 0 ? deadlineMs : Number.POSITIVE_INFINITY, attempt, ATTEMPT_MS);
    } catch (error) {
      if (!(error instanceof LockUnavailable)) throw error;
      log.warn({ sessions: blockers }, describeWait(blockers));
      await sleep(backoffMs(retries, 1, MAX_PAUSE_MS));
    }
  }
}

class LockUnavailable extends Error {}

/** @returns a function that stops watching, and returns the sessions for which `pid` was last seen to wait */
function watchBlockers(database: Database, pid: number): () => Promise<readonly Blocker[]> {
  const stopping = new AbortController();
  let latest: readonly Blocker[] = [];
  const watch = async (): Promise<void> => {
    for (;;) {
      await sleep(POLL_MS, undefined, { signal: stopping.signal });
      const found = await database.run(
        0,
        (sql) => sql<Blocker[]>`
          select pid, usename as "user", application_name as application from pg_stat_activity
          where pid = any(pg_blocking_pids(${pid})) order by pid`,
      );
      if (found.length > 0) latest = [...found];
    }
  };
  // A failed query only leaves the sessions unnamed.
  const watching = watch().catch(() => latest);
  return async () => {
    stopping.abort();
    await watching;
    return latest;
  };
}

function describeWait(blockers: readonly Blocker[]): string {
  const [first] = blockers;
  if (first === undefined) return 'the migration waits for another database session, and will retry';
  const names = blockers.map(({ pid, user, application }) =>
    user === null ? `process ${pid} (autovacuum)` : `process ${pid} (user ${user}, application "${application}")`,
  );
  return `the migration waits for ${names.join(' and ')}, and will retry. End that transaction, or run \`select pg_terminate_backend(${first.pid})\``;
}
