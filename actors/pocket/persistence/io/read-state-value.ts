import { toHex } from '#chain/encoding/hex.ts';
import { encodeAccount } from '#chain/state/account.ts';
import { encodeActor } from '#chain/state/actor.ts';
import { encodeParam } from '#chain/state/params.ts';
import { isRecordTree } from '#chain/state/records.ts';
import { ACTOR_KINDS, type ProvableTree } from '#chain/state/state-values.ts';
import { ACTOR_COLUMNS, type ActorRow, decodeActorRow } from './load-state.ts';
import type { Sql } from './pool.ts';

/**
 * Reads a state value at a committed height. The tries hold only digests, and the rows hold the values.
 * @param key as in StateProof
 * @returns canonical bytes, or null if there is no such row
 */
export async function readStateValue(
  sql: Sql,
  height: bigint,
  { tree, key }: { tree: ProvableTree; key: Uint8Array },
): Promise<Uint8Array | null> {
  if (tree === 'account') {
    const [row] = await sql<{ amount: bigint }[]>`select amount from account_at(${toHex(key)}, ${height})`;
    return row === undefined ? null : encodeAccount({ address: key, amount: row.amount });
  }
  if (tree === 'params') return readParam(sql, height, new TextDecoder().decode(key));
  if (tree === 'session' || isRecordTree(tree)) return readValue(sql, height, tree, key);
  const { type } = ACTOR_KINDS.find((kind) => kind.tree === tree)!;
  const [row] = await sql<ActorRow[]>`
    select ${sql.unsafe(ACTOR_COLUMNS)}
    from actor where actor_type = ${type} and address = ${key} and height <= ${height}
    order by height desc limit 1`;
  return row === undefined || row.removed ? null : encodeActor(decodeActorRow(row));
}

async function readValue(sql: Sql, height: bigint, tree: string, key: Uint8Array): Promise<Uint8Array | null> {
  const [row] = await sql<{ value: Uint8Array; gone_height: bigint }[]>`
    select value, gone_height from state_value where tree = ${tree} and key = ${key} and height <= ${height}
    order by height desc limit 1`;
  return row === undefined || row.gone_height <= height ? null : row.value;
}

async function readParam(sql: Sql, height: bigint, name: string): Promise<Uint8Array | null> {
  const [row] = await sql<{ name: string; value: string; height: bigint }[]>`
    select name, value, height from param where name = ${name} and height <= ${height} order by height desc limit 1`;
  return row === undefined ? null : encodeParam(row);
}
