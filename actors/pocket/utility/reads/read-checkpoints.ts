import type { Peer } from '../../../../runtime/actor/actor.ts';
import type { PersistenceProtocol } from '../../persistence/protocol.ts';
import { type CheckpointView, checkpointKeys } from '../core/checkpoints/record.ts';
import { getFalseVote, type PreparedTransaction } from '../core/prepared-transaction.ts';

/**
 * Reads the record of checkpoints for a block with these transactions. Persistence answers from memory.
 * @param at the hash of the block's parent; null for the tip
 */
export async function readCheckpoints(
  persistence: Peer<PersistenceProtocol>,
  at: Uint8Array | null,
  transactions: readonly PreparedTransaction[],
): Promise<CheckpointView> {
  const parent = await persistence.ask('checkpointDigest', { at });
  const keys = checkpointKeys(
    parent.height,
    transactions.flatMap((one) => getFalseVote(one) ?? []),
  );
  return { parent, entries: (await persistence.ask('ibc', { at, keys, series: [] })).entries };
}
