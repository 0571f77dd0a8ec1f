import type { Logger } from 'pino';
import { decodeHeader } from '#chain/blocks/block.ts';
import { changesValidators } from '#chain/blocks/validator-changes.ts';
import { encodeValidatorSet } from '#chain/consensus/validators.ts';
import { parseGenesis } from '#chain/genesis/parse-genesis.ts';
import { ACTOR_VALIDATOR } from '#chain/state/actor.ts';
import { type ValidatorRules, validatorRules } from '../../core/validators.ts';
import { type Database, LONG_ATTEMPT_MS, type Transaction } from '../database.ts';
import { readValidators } from '../load-state.ts';
import type { Sql } from '../pool.ts';
import { lockSchema } from '../schema-lock.ts';
import { insertChanges } from '../validator-changes/write.ts';

/** One query compares this many rows of a validator, and one transaction examines this many blocks. */
const BATCH = { rows: 50_000, blocks: 100 };
const PROGRESS_MS = 5_000;
const NO_DEADLINE = Number.POSITIVE_INFINITY;

type Progress = (message: string, done: number, total: number) => void;

/**
 * Adds the validator set changes of the stored blocks to `validator_change`. It reads the rows of the validators once,
 * and only the blocks at which a stake or a status changed. An interrupted run skips the changes that it has recorded.
 */
export async function recordValidatorChanges(database: Database, log: Logger): Promise<void> {
  let reportedMs = performance.now();
  const progress: Progress = (message, done, total) => {
    if (performance.now() - reportedMs < PROGRESS_MS) return;
    reportedMs = performance.now();
    // A warning, because commands log nothing less, and the node serves nothing meanwhile.
    log.warn({ done, total }, message);
  };
  const heights = await findCandidates(database, progress);
  if (heights.length === 0) return;
  const [genesis] = await database.run(NO_DEADLINE, (sql) => sql<{ json: string }[]>`select json from genesis`);
  if (genesis === undefined) return;
  const rules = validatorRules(parseGenesis(genesis.json));
  for (let done = 0; done < heights.length; done += BATCH.blocks) {
    const batch = heights.slice(done, done + BATCH.blocks);
    await database.transaction(NO_DEADLINE, (tx) => recordBatch(tx, batch, rules), LONG_ATTEMPT_MS);
    progress('recording the changes of the validator set', done + batch.length, heights.length);
  }
}

/** The ascending heights at which the set may have changed. Most rows of a validator only count a missed block. */
async function findCandidates(database: Database, progress: Progress): Promise<bigint[]> {
  const validators = await database.run(
    NO_DEADLINE,
    (sql) => sql<{ address: Uint8Array }[]>`select address from actor_addresses(${ACTOR_VALIDATOR}::smallint, false)`,
  );
  const heights = new Set<bigint>();
  for (const [done, { address }] of validators.entries()) {
    for (let from = 0n, isLast = false; !isLast;) {
      const rows = await database.run(NO_DEADLINE, (sql) => readStatusChanges(sql, address, from));
      for (const { height } of rows) if (height > 0n) heights.add(height);
      isLast = !rows.at(-1)?.isFull;
      from = rows.at(-1)?.height ?? from;
      progress('searching the validators for changes of the validator set', done, validators.length);
    }
  }
  return [...heights].sort((a, b) => (a < b ? -1 : 1));
}

/**
 * Of one batch of a validator's rows, those that differ from the previous one in what selects the set, and the last of
 * a full batch.
 */
function readStatusChanges(sql: Sql, address: Uint8Array, from: bigint) {
  return sql<{ height: bigint; isFull: boolean }[]>`
    select height, position = ${BATCH.rows} as "isFull" from (
      select height, row_number() over (order by height) as position, status is distinct from lag(status) over (order by height) as differs
      from (
        select height, concat_ws(' ', staked_amount, paused_height, unstaking_height, removed) as status from actor
        where actor_type = ${ACTOR_VALIDATOR} and address = ${address} and height >= ${from}
        order by height limit ${BATCH.rows}) a) a
    where differs or position = ${BATCH.rows}
    order by height`;
}

async function recordBatch(tx: Transaction, heights: readonly bigint[], rules: ValidatorRules): Promise<void> {
  await tx()`set local statement_timeout = 0`;
  await lockSchema(tx);
  for (const height of heights) {
    const [block] = await tx()<{ header: Uint8Array; commitQc: Uint8Array }[]>`
      select header, commit_qc as "commitQc" from block
      where height = ${height} and not exists (select from validator_change where height = ${height})`;
    if (block === undefined || !changesValidators(decodeHeader(block.header))) continue;
    const validators = encodeValidatorSet((await readValidators(tx(), height, rules)).active);
    await insertChanges(tx, [{ ...block, validators }]);
  }
}
