import { decodeHeader } from '#chain/blocks/block.ts';
import { decodeValidatorSet, type ValidatorSet } from '#chain/consensus/validators.ts';
import { equalBytes } from '#chain/encoding/hex.ts';
import { hasFeature } from '#chain/governance/protocol-state.ts';
import { checkpointSet, encodeCheckpointSet } from '#chain/ibc/checkpoint.ts';
import { CodedError } from '#runtime/errors.ts';
import type { ValidatorRules } from '../../core/validators.ts';
import { readValidators } from '../load-state.ts';
import type { Sql } from '../pool.ts';
import { readExtent, readValidatorSetChanges, whileStored } from '../read-chain.ts';

/** The complete checkpoint of a height, or the newest one for height 0. `signedHeader` is null if it is missing. */
export async function readIbcCheckpoint(
  sql: Sql,
  height: bigint,
): Promise<{ height: bigint; signedHeader: Uint8Array | null }> {
  const [row] = await sql<{ height: bigint; signedHeader: Uint8Array }[]>`
    select height, signed_header as "signedHeader" from ibc_checkpoint
    where height = ${height === 0n ? sql`(select max(height) from ibc_checkpoint)` : height}`;
  return row ?? { height, signedHeader: null };
}

/** The first height since the feature `ibc` was last turned on; null while it is off. */
export async function readIbcStart(sql: Sql): Promise<bigint | null> {
  const rows = await sql<{ name: string; value: string; height: bigint }[]>`
    select name, value, height from param where name = 'feature.ibc' order by height`;
  const lastOff = rows.findLastIndex(({ name, value }) => !hasFeature(new Map([[name, value]]), 'ibc'));
  const start = rows[lastOff + 1]?.height;
  // Genesis has no checkpoint.
  return start === 0n ? 1n : (start ?? null);
}

/** The validator set of a height from 1 to the next one. @throws BLOCK_NOT_FOUND, HEIGHT_PRUNED */
export async function readVotersAt(sql: Sql, height: bigint, rules: ValidatorRules): Promise<ValidatorSet> {
  const { stateFrom, latest } = await readExtent(sql);
  if (height < 1n || height > latest + 1n) {
    const message = `The validators of height ${height} are unknown. Use a height from 1 to ${latest + 1n}.`;
    throw new CodedError('BLOCK_NOT_FOUND', message, { height, latest });
  }
  if (height > stateFrom) {
    const read = () => readValidators(sql, height - 1n, rules);
    return (await whileStored(sql, height - 1n, read)).active;
  }
  const [beginning] = await sql<{ voters: Uint8Array }[]>`select voters from beginning where height = ${height}`;
  if (beginning !== undefined) return decodeValidatorSet(beginning.voters);
  const message = `Height ${height} is pruned: this node has the validators from height ${stateFrom} on. Use an archive node.`;
  throw new CodedError('HEIGHT_PRUNED', message, { height, earliest: stateFrom });
}

/**
 * CometBFT's ValidatorSet of a height. Where the state is pruned, it is known if a stored checkpoint names it, or if
 * those on both sides name the same.
 * @throws BLOCK_NOT_FOUND, HEIGHT_PRUNED
 */
export async function readCheckpointSet(sql: Sql, height: bigint, rules: ValidatorRules): Promise<Uint8Array> {
  const [stored] = await sql<{ validators: Uint8Array }[]>`
    select validators from ibc_validator_set where hash = coalesce(
      (select validators_hash from ibc_checkpoint where height = ${height}),
      (select next_validators_hash from ibc_checkpoint where height = ${height - 1n}),
      (select hash from (
          (select next_validators_hash as hash from ibc_checkpoint where height < ${height} order by height desc limit 1)
          intersect (select validators_hash from ibc_checkpoint where height > ${height} order by height limit 1)) both_sides
        where ${height} < (select height from beginning)))`;
  return stored?.validators ?? encodeCheckpointSet(checkpointSet(await readVotersAt(sql, height, rules)));
}

/**
 * One page of the stored blocks from a height on that change the validator set and have no checkpoint here.
 * @returns `next`, the height to continue from, or null at the end
 */
export async function readMissedChanges(
  sql: Sql,
  from: bigint,
  rules: ValidatorRules,
): Promise<{ heights: bigint[]; next: bigint | null }> {
  const { stateFrom, latest } = await readExtent(sql);
  const first = from > stateFrom ? from : stateFrom + 1n;
  if (first > latest) return { heights: [], next: null };
  const { headers, next } = await readValidatorSetChanges(sql, await skipLinked(sql, first, rules));
  const heights: bigint[] = [];
  for (const { header } of headers) {
    const { height } = decodeHeader(header);
    if ((await readIbcCheckpoint(sql, height)).signedHeader === null) heights.push(height);
  }
  return { heights, next };
}

/** Skips the checkpoints that a client can follow from this height on, as each names the set of the next stored one. */
async function skipLinked(sql: Sql, from: bigint, rules: ValidatorRules): Promise<bigint> {
  const [first] = await sql<{ hash: Uint8Array }[]>`
    select validators_hash as hash from ibc_checkpoint where height >= ${from} order by height limit 1`;
  if (first === undefined || !equalBytes(first.hash, checkpointSet(await readVotersAt(sql, from, rules)).hash))
    return from;
  const [last] = await sql<{ height: bigint }[]>`
    select height from (
      select height, next_validators_hash as named, lead(validators_hash) over (order by height) as found
      from ibc_checkpoint where height >= ${from}) links
    where found is distinct from named order by height limit 1`;
  return last!.height + 1n;
}
