import { BLOCK_INDEXES } from '../migrations/026-account-history.ts';
import type { Sql } from '../pool.ts';

type IndexName = keyof typeof BLOCK_INDEXES;

/** The indexes that the migration left out because the chain was long, or whose build was interrupted. */
export async function findMissingBlockIndexes(sql: Sql): Promise<IndexName[]> {
  const valid = await sql<{ name: string }[]>`
    select c.relname as name from pg_index i join pg_class c on c.oid = i.indexrelid
    where i.indrelid = 'block'::regclass and i.indisvalid`;
  return (Object.keys(BLOCK_INDEXES) as IndexName[]).filter((wanted) => !valid.some(({ name }) => name === wanted));
}

/** Builds them while blocks are committed. It waits for open transactions, and no reader or commit waits for it. */
export async function buildBlockIndexes(sql: Sql): Promise<void> {
  await sql`set lock_timeout = 0`;
  for (const name of await findMissingBlockIndexes(sql)) {
    await sql.unsafe(`drop index concurrently if exists ${name}`);
    await sql.unsafe(`create index concurrently ${name} ${BLOCK_INDEXES[name]}`);
  }
  await sql`analyze block`;
}
