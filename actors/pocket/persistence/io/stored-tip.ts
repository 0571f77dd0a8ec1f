import { equalBytes, toHex } from '#chain/encoding/hex.ts';
import { CodedError } from '#runtime/errors.ts';
import type { Sql } from './pool.ts';

export interface BlockId {
  readonly height: bigint;
  readonly hash: Uint8Array;
}

/**
 * Checks that the database still holds the chain that is in memory. After a failover or a restore from a backup it may
 * not.
 * @param base a block that was committed before this call
 * @param isExpected whether this node may have written a stored tip above `base`
 * @throws DATABASE_DIVERGED, CHAIN_MISSING
 */
export async function requireStoredChain(
  sql: Sql,
  base: BlockId,
  isExpected: (tip: BlockId) => boolean,
): Promise<void> {
  const [tip] = await sql<(BlockId & { base: Uint8Array | null })[]>`
    select height, hash, (select hash from block where height = ${base.height}) as base
    from block order by height desc limit 1`;
  if (tip === undefined) throw chainMissing();
  const hasBase = tip.base !== null && equalBytes(tip.base, base.hash);
  if (hasBase && (tip.height === base.height || isExpected(tip))) return;
  throw new CodedError(
    'DATABASE_DIVERGED',
    `The database changed under the node: its last block is ${tip.height}, and the node had committed block ${base.height}. ` +
      'The node reloads the chain from the database and syncs from there.',
    { stored: tip.height, stored_block: toHex(tip.hash), height: base.height, block: toHex(base.hash) },
  );
}

export function chainMissing(): CodedError {
  return new CodedError(
    'CHAIN_MISSING',
    'The database no longer holds a chain. Restore it, or restart the node to sync from genesis.',
  );
}
