import type { RecordTree } from '#chain/state/records.ts';
import { readValuesAt } from '../load-state.ts';
import type { Sql } from '../pool.ts';
import { encodedDelegatorsAt } from './snapshot-delegators.ts';

/** About 10 ms of work. A service or a group has a few kilobytes at most. */
const SLICE_ROWS = 2_000;

/**
 * The values of a trie of table `state_value` at a height, ordered by key, in slices.
 * @param sql a transaction
 */
export async function* encodedRecordsAt(
  sql: Sql,
  tree: 'session' | RecordTree,
  height: bigint,
): AsyncGenerator<Uint8Array[]> {
  if (tree === 'delegator') return yield* encodedDelegatorsAt(sql, height);
  for await (const rows of readValuesAt(sql, tree, height).cursor(SLICE_ROWS)) yield rows.map(({ value }) => value);
}
