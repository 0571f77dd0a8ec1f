import { isQuorumOf } from '#chain/consensus/validators.ts';
import type { Genesis } from '#chain/genesis/genesis.ts';
import { CodedError } from '#runtime/errors.ts';
import type { TipState } from '../../core/chain-state.ts';
import { validatorRules } from '../../core/validators.ts';
import { MAX_JOURNAL } from '../../protocol.ts';
import type { Database, Transaction } from '../database.ts';
import { HOLDER_TABLES } from '../delegation/holder-rows.ts';
import { dropHistoryAbove } from '../history/trim.ts';
import { rebuildIbcKeys } from '../ibc/ibc-rows.ts';
import { loadState, readValidators } from '../load-state.ts';
import { readExtent } from '../read-chain.ts';
import { refillReplayRows } from '../replay-rows.ts';
import { lockSchema } from '../schema-lock.ts';
import { STATE_TABLES } from '../state-tables.ts';

/** The chain after a rollback, and what was removed. */
export interface RollbackResult extends Pick<TipState, 'header' | 'hash'> {
  readonly removedBlocks: bigint;
  /** Transactions of the removed blocks that were returned to the journal. */
  readonly journaled: number;
  /** Transactions of the removed blocks for which the journal has no room. */
  readonly dropped: number;
}

/**
 * Rolls back the last blocks in one database transaction. The remaining rows are exactly those from when the new tip
 * was committed, and match its state hash. Nothing else may use the chain meanwhile.
 *
 * It is no longer known which of the removed transactions this node accepted, so all that can still be committed return
 * to table `journal`, from which utility takes them at its next start.
 * @throws ROLLBACK_BEYOND_GENESIS, ROLLBACK_BEFORE_STATE, STATE_CORRUPT
 */
export async function rollBack(
  database: Database,
  { blocks, genesis }: { blocks: bigint; genesis: Genesis },
): Promise<RollbackResult> {
  const { latest, stateFrom } = await database.run(Number.POSITIVE_INFINITY, readExtent);
  const height = latest - blocks;
  requireState(height, { latest, stateFrom });
  // An attempt whose reply was lost may have succeeded. The retry then finds nothing above this height.
  let returned = { journaled: 0, dropped: 0 };
  const tip = await database.longTransaction(async (tx) => {
    await tx()`set local statement_timeout = 0`;
    await lockSchema(tx);
    // Pruning may have held the lock.
    requireState(height, { latest, stateFrom: (await readExtent(tx())).stateFrom });
    const again = await journalAgain(tx, height);
    if (again.journaled + again.dropped > 0) returned = again;
    for (const table of [
      ...STATE_TABLES.map(({ name }) => name),
      ...HOLDER_TABLES,
      'ibc_checkpoint',
      'validator_change',
      'block',
    ]) {
      await tx()`delete from ${tx()(table)} where height > ${height}`;
    }
    await refillReplayRows(tx, height);
    await rebuildIbcKeys(tx);
    await dropHistoryAbove(tx, height);
    await tx()`delete from proposal`;
    // A node that had caught up does not become a new one again.
    await tx()`delete from joining where until_height <= ${latest}`;
    const { tip } = await loadState(tx, genesis);
    tip.tries.release();
    return tip;
  });
  return { header: tip.header, hash: tip.hash, removedBlocks: blocks, ...returned };
}

/** True if this validator can decide the next block alone, in which case no other node may have the earlier blocks. */
export async function hasQuorumAlone(database: Database, genesis: Genesis, key: Uint8Array | null): Promise<boolean> {
  if (key === null) return false;
  const { latest } = await database.run(Number.POSITIVE_INFINITY, readExtent);
  const read = database.run(Number.POSITIVE_INFINITY, (sql) => readValidators(sql, latest, validatorRules(genesis)));
  // Damaged rows must not prevent their own removal.
  const validators = await read.catch(() => null);
  return validators !== null && isQuorumOf(validators.active, [{ address: key }]);
}

function requireState(height: bigint, { latest, stateFrom }: { latest: bigint; stateFrom: bigint }): void {
  if (height >= stateFrom) return;
  if (height < 0n) {
    throw new CodedError('ROLLBACK_BEYOND_GENESIS', `the last block is ${latest}: remove at most ${latest}.`, {
      latest,
    });
  }
  throw new CodedError(
    'ROLLBACK_BEFORE_STATE',
    `This node has no state before height ${stateFrom} (it was pruned or started from a snapshot), and the last block is ${latest}: remove at most ` +
      `${latest - stateFrom}. To go back further, move the database aside and restore an earlier backup.`,
    { latest, state_from: stateFrom },
  );
}

/** Returns the transactions above a height to the journal, in order, until it is full. */
async function journalAgain(tx: Transaction, height: bigint): Promise<{ journaled: number; dropped: number }> {
  const [row] = await tx()<{ waiting: number; removed: number }[]>`
    select (select count(*) from journal)::integer as waiting, (select count(*) from v_transactions
      where height > ${height} and (valid_until_height > ${height} or valid_until_height = 0))::integer as removed`;
  const { waiting = 0, removed = 0 } = row ?? {};
  const room = Math.max(0, MAX_JOURNAL - waiting);
  const { count } = await tx()`
    insert into journal (hash, bytes)
    select decode(hash, 'hex'), bytes from v_transactions
    where height > ${height} and (valid_until_height > ${height} or valid_until_height = 0)
    order by height, index limit ${room}
    on conflict (hash) do nothing`;
  return { journaled: count, dropped: Math.max(0, removed - room) };
}
