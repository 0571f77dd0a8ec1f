import type { IbcChange, IbcEntry, IbcTree } from '#chain/ibc/entries.ts';
import { ibcFacts } from '../../core/ibc/facts.ts';
import type { Transaction } from '../database.ts';
import type { Sql } from '../pool.ts';
import { byteaArray } from '../sql/bytea.ts';
import type { ColumnValue, CopyTarget } from '../sql/copy.ts';

/** Rows per fetch. Most values have under 100 bytes, but a packet has up to 62 KB. */
const SLICE_ROWS = { ibc: 2_000, token: 100 };

export const IBC_VALUES: CopyTarget = {
  table: 'ibc_value',
  columns: { tree: 'text', key: 'text', height: 'int8', value: 'bytea', facts: 'json' },
};

/** The keys that table `ibc_key` must hold. It lets a start and the lists skip closed packets. */
const LIVE_KEYS = `select tree, key from (
  select distinct on (tree, key) tree, key, value is not null as is_live from ibc_value
  order by tree desc, key desc, height desc) latest where is_live`;

export function ibcRows(height: bigint, changes: readonly IbcChange[]): ColumnValue[][] {
  return changes.map(({ tree, key, value }) => [tree, key, height, value, value && ibcFacts(key, value)]);
}

/** The entries of both tries at the tip, in slices. */
export async function* readLatestIbcEntries(sql: Sql): AsyncGenerator<IbcEntry[]> {
  for (const [tree, rows] of Object.entries(SLICE_ROWS)) {
    yield* sql<IbcEntry[]>`select tree, key, value from ibc_latest where tree = ${tree}`.cursor(rows);
  }
}

/** The entries of one trie at a height, ordered by key, in slices. */
export function readIbcEntriesAt(sql: Sql, tree: IbcTree, height: bigint): AsyncIterable<IbcEntry[]> {
  return sql<IbcEntry[]>`
    select v.tree, v.key, v.value
    from (select key, max(height) as height from ibc_value where tree = ${tree} and height <= ${height} group by key) l
    cross join lateral (select * from ibc_value where tree = ${tree} and key = l.key and height = l.height offset 0) v
    where v.value is not null order by l.key`.cursor(SLICE_ROWS[tree]);
}

/**
 * The entries of trie `ibc` with these key hashes, which must all be in the trie at that height. A proof of absence
 * needs the two neighbours of a key, and the trie knows only their hashes.
 */
export function readIbcEntriesByHash(sql: Sql, keyHashes: readonly Uint8Array[], height: bigint): Promise<IbcEntry[]> {
  return sql<IbcEntry[]>`
    select v.* from unnest(${byteaArray(keyHashes)}::text::bytea[]) wanted cross join lateral (
      select tree, key, value from ibc_value
      where tree = 'ibc' and value is not null and sha256(decode(key, 'escape')) = wanted and height <= ${height}
      order by height desc limit 1) v`;
}

/** A trigger maintains `ibc_key` only for inserted rows. Call this after deleting the latest rows of any key. */
export async function rebuildIbcKeys(tx: Transaction): Promise<void> {
  await tx()`delete from ibc_key`;
  await tx().unsafe(`insert into ibc_key ${LIVE_KEYS}`);
}

/** True if table `ibc_key` lists exactly the keys that have a value. */
export async function hasSoundIbcKeys(sql: Sql): Promise<boolean> {
  const differing = await sql.unsafe(`
    select from (${LIVE_KEYS}) live full join ibc_key listed using (tree, key)
    where live.key is null or listed.key is null limit 1`);
  return differing.length === 0;
}
