import type { Clock } from '#runtime/clock.ts';
import { createPool, type Sql } from '../pool.ts';
import { readVolume } from './disk-usage.ts';

/** With more free space, the server's own checkpoints are early enough. */
const LOW_SPACE_BYTES = 1_024 * 2 ** 20;
const CHECKPOINT_BYTES = 2 * 2 ** 20;
const POLL_MS = 20;
const STATEMENT_LIMIT_MS = 600_000;
/** The last poll may take this long. The server logs an error if a client leaves during a statement. */
const LAST_POLL_MS = 3_000;

/**
 * Keeps the embedded server's write-ahead log short while `work` runs on a nearly full disk. Deleting rows logs a copy
 * of each of their pages, and a server that cannot write its log crashes and does not start again. Each checkpoint lets
 * it reuse the log's files.
 */
export async function withShortWal<T>(
  options: { url: string; schema: string; clock: Clock },
  work: () => Promise<T>,
): Promise<T> {
  const pool = createPool(options, 1, STATEMENT_LIMIT_MS);
  let isDone = false;
  const watching = (async () => {
    while (!isDone) {
      // `work` reports a server that fails.
      await pool.use(STATEMENT_LIMIT_MS, checkpointIfDue).catch(() => undefined);
      await new Promise<void>((resolve) => options.clock.after(POLL_MS, resolve));
    }
  })();
  try {
    return await work();
  } finally {
    isDone = true;
    const cancel = options.clock.after(LAST_POLL_MS, () => void pool.close(0));
    await watching;
    cancel();
    await pool.close(LAST_POLL_MS / 1_000);
  }
}

async function checkpointIfDue(sql: Sql): Promise<void> {
  const [log] = await sql<{ directory: string; bytes: number }[]>`
    select current_setting('data_directory') as directory, (pg_current_wal_insert_lsn() - redo_lsn)::float8 as bytes
    from pg_control_checkpoint()`;
  if (log!.bytes < CHECKPOINT_BYTES) return;
  const volume = await readVolume(log!.directory);
  if (volume !== null && volume.freeBytes < LOW_SPACE_BYTES) await sql`checkpoint`;
}
