import { RECORD_KINDS, RECORD_TREES } from '#chain/state/records.ts';
import { ENTRY_BYTES, encodedDelegatorBytes, recordBytes } from '#chain/state/state-size.ts';
import { groupOfRow } from '../../core/replay-changes.ts';
import { sizeOfActors, sizeOfIbc, sizeOfReplayKeys } from '../../core/state-size.ts';
import { readLatestIbcEntries } from '../ibc/ibc-rows.ts';
import { decodeActorRow, readActorRowsAt } from '../load-state.ts';
import type { Sql } from '../pool.ts';
import { readReplayGroups } from '../replay-rows.ts';
import { encodedRecordsAt } from '../snapshots/snapshot-records.ts';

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
    const sizeOf = (value: Uint8Array): number =>
      tree === 'delegator' ? encodedDelegatorBytes(value) : recordBytes(tree, RECORD_KINDS[tree].decode(value));
    for await (const values of encodedRecordsAt(sql, tree, tip)) for (const value of values) bytes += sizeOf(value);
  }
  for await (const entries of readLatestIbcEntries(sql)) bytes += sizeOfIbc(entries);
  for await (const rows of readReplayGroups(sql, tip)) bytes += sizeOfReplayKeys(rows.map(groupOfRow));
  return BigInt(bytes) === stored.state_bytes
    ? null
    : `state_bytes is ${stored.state_bytes}, but the rows add up to ${bytes}`;
}
