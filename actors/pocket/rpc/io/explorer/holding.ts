import { type getHolding, REWARD_CHANGES } from '#api/routes/holders/explorer.ts';
import { ACTOR_TYPE_NAMES } from '#chain/state/actor.ts';
import { REFERENDUM_INDEX_KEY } from '#chain/state/referenda/referendum.ts';
import { BLOCK_INDEX } from '../../core/balance-changes/entries.ts';
import type { Reply } from '../../core/json.ts';
import type { Database, Sql } from '../database.ts';
import { firstRow } from '../queries/rows.ts';

type Holding = Reply<typeof getHolding>;
type Parts = Pick<Holding, 'balance' | 'delegated' | 'unbonding' | 'staked' | 'deposits'>;

const RELAY_ACTORS = ACTOR_TYPE_NAMES.slice(1).filter((name) => name !== 'validator');

/** What an account owns and has earned at a height. @throws HEIGHT_PRUNED */
export async function readHolding(database: Database, address: string, height: bigint): Promise<Holding> {
  const parts = firstRow(await database.query('holding', (sql) => selectParts(sql, address, height)));
  // One statement, because pruning moves the start of both periods.
  const rewards = await database.query(
    'delegation_rewards',
    (sql) => sql<Pick<Holding, 'delegation_rewards' | 'proposer_rewards'>[]>`
    select to_json(d) as delegation_rewards, to_json(p) as proposer_rewards
    from (${selectGain(sql, address, height)}) d, (${selectProposerRewards(sql, address, height)}) p`,
  );
  const total = Object.values(parts).reduce((sum, amount) => sum + BigInt(amount), 0n);
  return { height, total: String(total), ...parts, ...firstRow(rewards) };
}

/** No index leads from an output address to its actors, and only the validators are few enough to search. */
function selectParts(sql: Sql, address: string, height: bigint) {
  return sql<Parts[]>`
    select coalesce((select amount from pools_at(${height}) where address = ${address}),
        (select amount from account_at(${address}, ${height})), 0)::text as balance,
      coalesce(sum(value), 0)::text as delegated, coalesce(sum(unbonding), 0)::text as unbonding,
      (select coalesce(sum(staked_amount), 0)::text from (
        select * from actors_of('validator', ${height})
        union all
        select a.* from unnest(string_to_array(${RELAY_ACTORS.join()}, ',')) kind, actor_at(kind, ${address}, ${height}) a) a
        where output_address = ${address}) as staked,
      (select coalesce(sum((r.facts->>'deposit')::numeric), 0)::text
        from value_at('referendum', ${REFERENDUM_INDEX_KEY}, ${height}) i,
          json_to_recordset(i.facts->'open') o (id bigint, end_height bigint), value_at('referendum', int8send(o.id), ${height}) r
        where o.end_height > ${height} and r.facts->>'submitter' = ${address}) as deposits
    from delegations_of(${address}, ${height})`;
}

/**
 * Rewards compound without a record for each delegator. So they are the growth of its positions, less what it paid in,
 * plus what it took out. A redelegation changes neither.
 */
function selectGain(sql: Sql, address: string, height: bigint) {
  return sql`
    with changes as materialized (select * from scan_delegator_changes(${address}, ${height}, ${REWARD_CHANGES})),
    period as materialized (select greatest(state_from, ${cutHeight(sql)}) as after_height from v_extent limit 1)
    select ${periodColumns(sql)}, (
      (select coalesce(sum(value + unbonding), 0) from delegations_of(${address}, ${height}))
      - (select coalesce(sum(value + unbonding), 0) from delegations_of(${address}, after_height))
      + (select coalesce(sum(amount), 0) from changes where height > after_height and reason in ('delegation', 'undelegation'))
    )::text as amount from period`;
}

function selectProposerRewards(sql: Sql, address: string, height: bigint) {
  return sql`
    with changes as materialized (
      select * from scan_recorded_changes(${address}, ${height + 1n}, -1, 0, 0, false, ${REWARD_CHANGES}, ${BLOCK_INDEX})),
    period as materialized (
      select least(${height}, greatest(state_from, (select first_height - 1 from reason_start), ${cutHeight(sql)})) as after_height
      from v_extent limit 1)
    select ${periodColumns(sql)}, (
      select coalesce(sum(amount), 0) from changes where height > after_height and reason in ('block_reward', 'relay_reward')
    )::text as amount from period where require_state(${height})`;
}

/** The block in which the scan `changes` reached its limit, if it did. It may have read only a part of that block. */
function cutHeight(sql: Sql) {
  return sql`(select min(height) from changes having count(*) = ${REWARD_CHANGES})`;
}

function periodColumns(sql: Sql) {
  return sql`after_height, (select timestamp_ms from v_blocks where height = after_height) as after_time_ms`;
}
