import { PROTOCOL_VERSION } from '../../chain/governance/protocol-state.ts';
import { RULES_SINCE } from '../../chain/governance/versions.ts';
import { HEIGHT_BYTES } from '../../chain/transactions/receipts.ts';
import type { ValueRow } from '../core/relays/value-rows.ts';
import type { Sql } from './pool.ts';

/** A group takes up to 256 KiB. Processing one fetch must not delay a vote. */
const FETCH_GROUPS = 16;
const ABOVE_ALL_KEYS = new Uint8Array(32).fill(0xff);

/**
 * The height from which blocks add their replay keys to the trie `replay`, or null if the chain has not reached it.
 * Transactions of earlier blocks are in the trie `transactions`. If the history starts later, this is a height at or
 * below its start.
 */
export async function firstCompactHeight(sql: Sql): Promise<bigint | null> {
  const versions = await sql<{ height: bigint; value: string }[]>`
    select height, value from param where name = ${PROTOCOL_VERSION} order by height`;
  return versions.find(({ value }) => Number(value) >= RULES_SINCE.compactReplayWindow)?.height ?? null;
}

/**
 * The leaves of the trie `replay` at a height, ordered by key. A key starts with the last valid height, so the unbound
 * leaves and the unexpired ones are two ranges of the primary key, and the length of the history does not matter.
 */
export async function* readReplayGroups(sql: Sql, height: bigint): AsyncGenerator<Pick<ValueRow, 'key' | 'value'>[]> {
  const read = (from: Uint8Array, to: Uint8Array) =>
    sql<ValueRow[]>`
      select key, value from state_value where tree = 'replay' and key >= ${from} and key < ${to} and height <= ${height}
      order by key`.cursor(FETCH_GROUPS);
  yield* read(keyPrefix(0n), keyPrefix(1n));
  yield* read(keyPrefix(height > 0n ? height : 1n), ABOVE_ALL_KEYS);
}

function keyPrefix(lastHeight: bigint): Uint8Array {
  const prefix = Buffer.alloc(HEIGHT_BYTES);
  prefix.writeBigUInt64BE(lastHeight);
  return prefix;
}
