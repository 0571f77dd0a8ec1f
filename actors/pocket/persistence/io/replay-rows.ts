import { PROTOCOL_VERSION } from '../../chain/governance/protocol-state.ts';
import { RULES_SINCE } from '../../chain/governance/versions.ts';
import type { Sql } from './pool.ts';

/** A group takes up to 256 KiB, so a fetch takes up to 16 MiB. */
const FETCH_GROUPS = 64;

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

/** The leaves of the trie `replay` at a height, ordered by key. */
export function readReplayGroups(sql: Sql, height: bigint): AsyncIterable<{ key: Uint8Array; value: Uint8Array }[]> {
  return sql<{ key: Uint8Array; value: Uint8Array }[]>`
    select key, value from state_value where tree = 'replay' and gone_height > ${height} and height <= ${height}
    order by key`.cursor(FETCH_GROUPS);
}
