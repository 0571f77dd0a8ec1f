import { CodedError } from '../../../../runtime/errors.ts';
import type { StoredHeader } from '../protocol.ts';
import type { Sql } from './pool.ts';
import { heightAfter, readChanges } from './validator-changes/read.ts';

/** Hash of the committed block at a height. */
export async function readHashAt(sql: Sql, height: bigint): Promise<Uint8Array | null> {
  const [row] = await sql<{ hash: Uint8Array }[]>`select hash from block where height = ${height}`;
  return row?.hash ?? null;
}

/** One page of the headers that changed the validator set, from a height on, and the next height (null at the end). */
export async function readValidatorSetChanges(
  sql: Sql,
  from: bigint,
  readPage = readChanges,
): Promise<{ headers: StoredHeader[]; next: bigint | null }> {
  const headers = await readPage(sql, from);
  if (headers.length === 0) return { headers, next: null };
  const next = heightAfter(headers);
  const later = await sql`select from validator_change where height >= ${next} limit 1`;
  return { headers, next: later.length > 0 ? next : null };
}

/**
 * The lowest heights with a stored state and a full block (above 1 after pruning or a snapshot restore), and the height
 * of the tip.
 */
export async function readExtent(sql: Sql): Promise<{ stateFrom: bigint; blocksFrom: bigint; latest: bigint }> {
  const [row] = await sql<{ state_from: bigint; blocks_from: bigint; latest: bigint | null }[]>`
    select state_from, blocks_from, latest from v_extent`;
  return { stateFrom: row?.state_from ?? 0n, blocksFrom: row?.blocks_from ?? 0n, latest: row?.latest ?? 0n };
}

/** @throws HEIGHT_PRUNED */
export function requireUnpruned(height: bigint, stateFrom: bigint): void {
  if (height >= stateFrom) return;
  const message = `Height ${height} is pruned: this node has the state from height ${stateFrom} on. Use an archive node.`;
  throw new CodedError('HEIGHT_PRUNED', message, { height, earliest: stateFrom });
}
