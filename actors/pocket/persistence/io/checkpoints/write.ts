import { min } from '#chain/encoding/bigint.ts';
import { decodeCheckpointSet, headerOfSigned } from '#chain/ibc/checkpoint.ts';
import type { Sql } from '../pool.ts';

/** About 14 hours of blocks. Older checkpoints stay only if they change the validator set, as clients need those. */
const KEPT_HEIGHTS = 100_000n;
/** Old rows are deleted at every so many heights, and not with each block. */
const TRIM_EVERY = 256n;

/**
 * Stores a complete checkpoint, unless its block is not in the chain. Repeating it changes nothing.
 * @param sets the encoded validator sets that it names, unless they were stored before
 * @returns its height
 */
export async function writeIbcCheckpoint(
  sql: Sql,
  signedHeader: Uint8Array,
  sets: readonly Uint8Array[],
): Promise<bigint> {
  const { height, dataHash, validatorsHash, nextValidatorsHash } = headerOfSigned(signedHeader);
  for (const set of sets) {
    await sql`insert into ibc_validator_set values (${decodeCheckpointSet(set).hash}, ${set}) on conflict do nothing`;
  }
  await sql`
    insert into ibc_checkpoint select height, ${validatorsHash}, ${nextValidatorsHash}, ${signedHeader}
    from block where height = ${height} and hash = ${dataHash} on conflict do nothing`;
  return height;
}

/** Deletes old checkpoints. It searches no height twice, because a long transaction keeps the deleted rows. */
export class IbcCheckpointTrimmer {
  #trimmedHeight = 0n;

  async onWritten(sql: Sql, height: bigint): Promise<void> {
    // A relayer can ask for an old checkpoint.
    const above = min(this.#trimmedHeight, height - 1n);
    const last = height - KEPT_HEIGHTS;
    const isDue = height % TRIM_EVERY === 0n && last > above;
    if (isDue) await deleteIbcCheckpoints(sql, last, above);
    this.#trimmedHeight = isDue ? last : above;
  }
}

/** Deletes the checkpoints up to a height, except those that change the validator set or name the first set. */
export async function deleteIbcCheckpoints(sql: Sql, height: bigint, above = 0n): Promise<void> {
  await sql`
    delete from ibc_checkpoint where height <= ${height} and validators_hash = next_validators_hash
      and height > greatest(${above}, (select min(height) from ibc_checkpoint))`;
}
