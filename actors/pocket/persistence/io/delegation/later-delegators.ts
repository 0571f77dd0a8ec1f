import { ADDRESS_BYTES } from '#chain/encoding/address.ts';
import type { DelegatorMap } from '../../core/delegation/delegator-map.ts';
import type { Transaction } from '../database.ts';
import type { Sql } from '../pool.ts';
import { buildIndex, isIndexValid } from '../sql/background-index.ts';
import { streamValues } from '../sql/stream-values.ts';
import type { HeightRange } from '../trie-cache/load-tables.ts';

/**
 * No migration creates this index, because it takes a scan of the table, and only a node with a trie cache needs it.
 * No other query implies its last condition, so it changes no other plan.
 */
const INDEX = 'delegator_height';
const INDEXED = `tree = 'delegator' and height > 0`;

export function hasHeightIndex(sql: Sql): Promise<boolean> {
  return isIndexValid(sql, INDEX);
}

export function buildHeightIndex(sql: Sql): Promise<void> {
  return buildIndex(sql, INDEX, `on state_value (height) where ${INDEXED}`);
}

/**
 * Applies what some blocks have done to the delegators. It reads at most as many rows as the table has entries, and
 * skips malformed ones. If any is left out, the table does not have the stored root.
 */
export function loadLaterDelegators(
  tx: Transaction,
  table: DelegatorMap,
  { after, height }: HeightRange,
): Promise<void> {
  const query = `select case when gone_height > ${height} then key || value else key end from state_value
    where ${INDEXED} and height > ${after} and height <= ${height} and length(key) = ${ADDRESS_BYTES}
    order by height limit ${table.addresses.size}`;
  return streamValues(tx, query, (row) => {
    const key = row.toString('hex', 0, ADDRESS_BYTES);
    if (row.length > ADDRESS_BYTES) table.setEncoded(key, row.subarray(ADDRESS_BYTES));
    else table.delete(key);
  });
}
