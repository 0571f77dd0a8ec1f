import { CodedError } from '../../../../../runtime/errors.ts';
import { isQuorumOf } from '../../../chain/consensus/validators.ts';
import type { Genesis } from '../../../chain/state/genesis.ts';
import type { TipState } from '../../core/chain-state.ts';
import { validatorRules } from '../../core/validators.ts';
import { type Database, LONG_ATTEMPT_MS, type Transaction } from '../database.ts';
import { MAX_JOURNAL } from '../journal.ts';
import { loadState, readValidators } from '../load-state.ts';
import { lockSchema } from '../migrate.ts';
import { readExtent } from '../read-chain.ts';
import { STATE_TABLES } from '../state-tables.ts';

/** What a rollback left, and what it took away. */
export interface RollbackResult extends Pick<TipState, 'header' | 'hash'> {
  readonly removedBlocks: bigint;
  /** Transactions of the removed blocks that wait again. */
  readonly journaled: number;
  /** Transactions of the removed blocks for which the journal has no room. */
  readonly dropped: number;
}

/**
 * Takes the last blocks back, in one transaction of the database: what is left is what was there when the block before them was
 * the last one, and gives the state hash that its header has. Nobody else may use the chain meanwhile.
 *
 * Which of their transactions this node had accepted is not known any more, so that all of them which may still be committed go
 * back to the journal. They leave it again with the blocks that hold them.
 * @throws ROLLBACK_BEYOND_GENESIS, ROLLBACK_BEFORE_STATE, STATE_CORRUPT
 */
export async function rollBack(
  database: Database,
  { blocks, genesis }: { blocks: bigint; genesis: Genesis },
): Promise<RollbackResult> {
  const { latest, stateFrom } = await database.run(Number.POSITIVE_INFINITY, readExtent);
  const height = latest - blocks;
  requireState(height, { latest, stateFrom });
  // An attempt whose answer was lost may have been through: the next one finds nothing above this height.
  let returned = { journaled: 0, dropped: 0 };
  const tip = await database.transaction(
    Number.POSITIVE_INFINITY,
    async (tx) => {
      await tx()`set local statement_timeout = 0`;
      await lockSchema(tx);
      const again = await journalAgain(tx, height);
      if (again.journaled + again.dropped > 0) returned = again;
      for (const table of [...STATE_TABLES.map(({ name }) => name), 'tx', 'block']) {
        await tx()`delete from ${tx()(table)} where height > ${height}`;
      }
      await tx()`delete from proposal`;
      const { tip } = await loadState(tx, genesis.txWindowBlocks, validatorRules(genesis));
      tip.tries.release();
      return tip;
    },
    LONG_ATTEMPT_MS,
  );
  return { header: tip.header, hash: tip.hash, removedBlocks: blocks, ...returned };
}

/** True if no other validator has a say in the next block, so that perhaps nobody else has those before it. */
export async function hasQuorumAlone(database: Database, genesis: Genesis, key: Uint8Array | null): Promise<boolean> {
  if (key === null) return false;
  const { latest } = await database.run(Number.POSITIVE_INFINITY, readExtent);
  const read = database.run(Number.POSITIVE_INFINITY, (sql) => readValidators(sql, latest, validatorRules(genesis)));
  // Rows that are damaged are no reason to keep them.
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
    `This node started from a snapshot at height ${stateFrom}, and the last block is ${latest}: remove at most ` +
      `${latest - stateFrom}, or delete the database of this node and let it sync.`,
    { latest, state_from: stateFrom },
  );
}

/** Has the transactions above a height wait again, in their order, as far as there is room for them. */
async function journalAgain(tx: Transaction, height: bigint): Promise<{ journaled: number; dropped: number }> {
  const [row] = await tx()<{ waiting: number; removed: number }[]>`
    select (select count(*) from journal)::integer as waiting, (select count(*) from tx
      where height > ${height} and (valid_until_height > ${height} or valid_until_height = 0))::integer as removed`;
  const { waiting = 0, removed = 0 } = row ?? {};
  const room = Math.max(0, MAX_JOURNAL - waiting);
  const { count } = await tx()`
    insert into journal (hash, bytes)
    select hash, bytes from tx
    where height > ${height} and (valid_until_height > ${height} or valid_until_height = 0)
    order by height, index limit ${room}
    on conflict (hash) do nothing`;
  return { journaled: count, dropped: Math.max(0, removed - room) };
}
