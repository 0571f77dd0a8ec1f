import { decodeHeader } from '#chain/blocks/block.ts';
import { encodeValidatorSet } from '#chain/consensus/validators.ts';
import { min } from '#chain/encoding/bigint.ts';
import type { Genesis } from '#chain/genesis/genesis.ts';
import { REFERENDUM_INDEX_KEY } from '#chain/state/referenda/referendum.ts';
import { CodedError } from '#runtime/errors.ts';
import { type ValidatorRules, validatorRules } from '../../core/validators.ts';
import type { Transaction } from '../database.ts';
import { pruneHolderRows } from '../delegation/holder-tables.ts';
import { writeBalanceCheckpoint } from '../history/balance-checkpoints.ts';
import { findBalanceCheckpoint } from '../history/read-pages.ts';
import { dropHistoryBelow } from '../history/trim.ts';
import { readVoters } from '../load-state.ts';
import type { Sql } from '../pool.ts';
import { readExtent } from '../read-chain.ts';
import { lockSchema } from '../schema-lock.ts';
import type { Maintenance } from './maintenance.ts';
import { rememberWindow } from './remember-window.ts';

/** One transaction deletes at most this much, so an interruption loses minutes of work and not hours. */
const STEP = { blocks: 200_000n, bodyBytes: 2_000_000_000n };

/**
 * Moves the beginning of the chain up to a height. Afterwards the database is as after restoring a snapshot of that
 * height: it has the state and header of the height, and the full blocks above it.
 */
export async function deleteHistory(
  maintenance: Maintenance,
  genesis: Genesis,
  goal: bigint,
  onProgress: (text: string) => void,
): Promise<void> {
  const { sql, database } = maintenance;
  for (let from = (await readExtent(sql)).stateFrom; from < goal; from = (await readExtent(sql)).stateFrom) {
    const height = await chooseStep(sql, from, goal);
    onProgress(`deleting blocks ${from + 1n} to ${height}${height < goal ? ` of ${goal}` : ''}`);
    await writeBalanceCheckpoint(database, height);
    await database.longTransaction(async (tx) => {
      await tx()`set local statement_timeout = 0`;
      await tx()`set local idle_in_transaction_session_timeout = 0`;
      await tx()`set local enable_seqscan = on`;
      await tx()`set local plan_cache_mode = force_custom_plan`;
      await lockSchema(tx);
      // A snapshot was restored meanwhile, or this is the retry of a commit whose reply was lost.
      if ((await readExtent(tx())).stateFrom !== from) return;
      if ((await findBalanceCheckpoint(tx(), height)) !== height) {
        throw new CodedError('DATABASE_DIVERGED', `Block ${height} was removed while pruning. Try again.`, { height });
      }
      await rememberWindow(tx, sql, { height, windowBlocks: genesis.txWindowBlocks });
      await moveBeginning(tx, validatorRules(genesis), height);
      await deleteBlocks(tx, from, height);
      await pruneHolderRows(tx(), from, height);
      await deleteOldState(tx, from, height);
      // Last, because index merges wait for its row locks.
      await dropHistoryBelow(tx(), height);
    });
  }
}

async function chooseStep(sql: Sql, from: bigint, goal: bigint): Promise<bigint> {
  const last = min(from + STEP.blocks, goal);
  const [row] = await sql<{ height: bigint | null }[]>`
    select min(height) as height from (
      select height, sum(size_bytes) over (order by height) as total from block where height > ${from} and height <= ${last}) b
    where total >= ${STEP.bodyBytes}`;
  return row?.height ?? last;
}

async function moveBeginning(tx: Transaction, rules: ValidatorRules, height: bigint): Promise<void> {
  const [block] = await tx()<{ header: Uint8Array }[]>`select header from v_blocks where height = ${height}`;
  const voters = encodeValidatorSet(await readVoters(tx(), decodeHeader(block!.header), rules));
  await tx()`
    insert into beginning (height, voters, pruned) values (${height}, ${voters}, true)
    on conflict (id) do update set height = excluded.height, voters = excluded.voters, pruned = true`;
}

/** Genesis stays, because it identifies the chain. */
async function deleteBlocks(tx: Transaction, from: bigint, height: bigint): Promise<void> {
  await tx()`delete from block_page where height >= ${from} and height <= ${height}`;
  await tx()`delete from block where height > 0 and height >= ${from} and height < ${height}`;
  await tx()`update block set transactions = null, size_bytes = null where height = ${height}`;
}

/**
 * Leaves each key its row at `height`, if it has one. Parameters keep their history, which dates upgrades. So do
 * referenda, whose results stay.
 * @param from each key has at most one row up to this height, so the large tables group only the keys changed since
 */
async function deleteOldState(tx: Transaction, from: bigint, height: bigint): Promise<void> {
  await tx()`
    delete from pool p using (select address, max(height) as height from pool where height <= ${height} group by 1) l
    where p.address = l.address and p.height < l.height`;
  await tx()`
    delete from actor a using (
      select actor_type, address, max(height) as height from actor where height <= ${height} group by 1, 2) l
    where (a.actor_type, a.address) = (l.actor_type, l.address) and (a.height < l.height or a.height = l.height and a.removed)`;
  await tx()`
    delete from state_value s using (
      select tree, key, max(height) as height from state_value
      where height > ${from} and height <= ${height} and (tree <> 'referendum' or key = ${REFERENDUM_INDEX_KEY}) group by 1, 2) l
    where (s.tree, s.key) = (l.tree, l.key) and s.height < l.height`;
  await tx()`
    delete from state_value
    where gone_height <= ${height} and height <= ${height} and (tree <> 'referendum' or key = ${REFERENDUM_INDEX_KEY})`;
  await tx()`
    delete from ibc_value v using (
      select tree, key, max(height) as height from ibc_value where height > ${from} and height <= ${height} group by 1, 2) l
    where (v.tree, v.key) = (l.tree, l.key) and (v.height < l.height or v.height = l.height and v.value is null)`;
}
