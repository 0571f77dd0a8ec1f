import type { Transaction } from './database.ts';

/** An arbitrary advisory lock key: "potoroo" in ASCII. */
const LOCK_SEED = 0x706f746f726f6fn;

/** Takes the lock for changes to the whole schema, and holds it until the transaction ends. */
export async function lockSchema(tx: Transaction): Promise<void> {
  await tx()`select pg_advisory_xact_lock(hashtextextended(current_setting('search_path'), ${LOCK_SEED}))`;
}
