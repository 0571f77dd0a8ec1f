import { BLOCK_INDEXES } from '../migrations/026-account-history.ts';
import type { Sql } from '../pool.ts';
import { buildIndex, isIndexValid } from '../sql/background-index.ts';

type IndexName = keyof typeof BLOCK_INDEXES;

/** The indexes that the migration left out because the chain was long, or whose build was interrupted. */
export async function findMissingBlockIndexes(sql: Sql): Promise<IndexName[]> {
  const missing: IndexName[] = [];
  for (const name of Object.keys(BLOCK_INDEXES) as IndexName[])
    if (!(await isIndexValid(sql, name))) missing.push(name);
  return missing;
}

export async function buildBlockIndexes(sql: Sql): Promise<void> {
  for (const name of await findMissingBlockIndexes(sql)) await buildIndex(sql, name, BLOCK_INDEXES[name]);
  await sql`analyze block`;
}
