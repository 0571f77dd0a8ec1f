import { RECORD_KINDS, RECORD_TREES } from '#chain/state/records.ts';
import { ENTRY_BYTES, recordBytes } from '#chain/state/state-size.ts';
import { groupOfRow } from '../../core/replay-changes.ts';
import { sizeOfActors, sizeOfIbc, sizeOfReplayKeys } from '../../core/state-size.ts';
import { readLatestIbcEntries } from '../ibc/ibc-rows.ts';
import { decodeActorRow, readActorRowsAt, readValuesAt } from '../load-state.ts';
import type { Sql } from '../pool.ts';
import { readReplayGroups } from '../replay-rows.ts';

const SLICE_ROWS = 1_000;

/**
 * Counts `state_bytes` at the tip from its rows, and compares it with the sum that the blocks have kept.
 * @param fixedEntries see `StateReplay`
 */
export async function findStateSizeFault(sql: Sql, tip: bigint, fixedEntries: number): Promise<string | null> {
  const [stored] = await sql<{ state_bytes: bigint }[]>`select state_bytes from v_state_size where height = ${tip}`;
  if (stored === undefined) return null;
  let bytes = ENTRY_BYTES * fixedEntries;
  for await (const rows of readActorRowsAt(sql, tip, null).cursor(SLICE_ROWS))
    bytes += sizeOfActors(rows.map(decodeActorRow));
  for (const tree of RECORD_TREES) {
    for await (const rows of readValuesAt(sql, tree, tip).cursor(SLICE_ROWS)) {
      for (const { value } of rows) bytes += recordBytes(tree, RECORD_KINDS[tree].decode(value));
    }
  }
  for await (const entries of readLatestIbcEntries(sql)) bytes += sizeOfIbc(entries);
  for await (const rows of readReplayGroups(sql, tip)) bytes += sizeOfReplayKeys(rows.map(groupOfRow));
  return BigInt(bytes) === stored.state_bytes
    ? null
    : `state_bytes is ${stored.state_bytes}, but the rows add up to ${bytes}`;
}
