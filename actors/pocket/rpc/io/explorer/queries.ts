import type {
  ActivityPeriod,
  GroupSummary,
  getValidatorStake,
  listGroupSummaries,
  listVotingPowers,
} from '#api/routes/holders/explorer.ts';
import type { ParsedRequestOf } from '#api/routes/route.ts';
import { MAX_VALIDATORS } from '#chain/consensus/validators.ts';
import type { Reply, Serializable } from '../../core/json.ts';
import type { Database } from '../database.ts';
import { firstRow } from '../queries/rows.ts';

/** One point of a chart for each. */
const PERIODS = 60;
/** The most blocks that are read of a period, so that a month costs no more than a few hours. */
const SAMPLED_BLOCKS = 200;
/** The most groups that one request searches for open proposals. Each can store 80. */
const SEARCHED_GROUPS = 250;

/** The first period begins after block 1 at the earliest, because the genesis time is arbitrary. */
export function readActivity(database: Database, minutes: number): Promise<Serializable<ActivityPeriod>[]> {
  return database.query(
    'activity',
    (sql) => sql<Serializable<ActivityPeriod>[]>`
    with tip as materialized (
      select blocks_from, (select time from v_blocks where height = latest) from v_extent limit 1),
    marks as materialized (
      select distinct greatest(1, blocks_from, (
        select b.height from v_blocks b where b.time <= tip.time - n * make_interval(secs => ${(minutes * 60) / PERIODS})
        order by b.time desc limit 1)) as height
      from tip, generate_series(0, ${PERIODS}::int) n),
    periods as (
      select m.height, timestamp_ms, timestamp_ms - lag(timestamp_ms) over w as duration_ms, m.height - lag(m.height) over w as blocks
      from marks m, lateral (select timestamp_ms from v_blocks where height = m.height limit 1) b window w as (order by m.height))
    select timestamp_ms, duration_ms, blocks, sampled < blocks as estimated, (
      select round(sum((select b.transactions from v_blocks b where b.height = p.height - n * blocks / sampled))::numeric * blocks / sampled)
      from heights_between(0, sampled - 1) n)::bigint as transactions
    from periods p, least(blocks, ${SAMPLED_BLOCKS}) sampled where blocks > 0 order by height`,
  );
}

export async function readVotingPowers(database: Database, height: bigint): Promise<Reply<typeof listVotingPowers>> {
  const rows = await database.query(
    'voting_powers',
    (sql) => sql<{ address: string; name: string; voting_power: string; status: string }[]>`
    select address, coalesce(name, '') as name, voting_power::text,
      case when unstaking_height >= 0 then 'unstaking' when paused_height >= 0 then 'paused' else 'waiting' end as status
    from (select * from validators_at(${height}) order by voting_power desc, total_stake desc, address limit ${2 * MAX_VALIDATORS}) v
    order by address`,
  );
  const validators = rows.filter((one) => one.voting_power !== '0').map(({ status: _, ...one }) => one);
  const inactive = rows.filter((one) => one.voting_power === '0').map(({ voting_power: _, ...one }) => one);
  return { height, validators, ...(inactive.length > 0 && { inactive }) };
}

export async function readValidatorStake(database: Database, height: bigint): Promise<Reply<typeof getValidatorStake>> {
  const sums = await database.query(
    'validator_stake',
    (sql) => sql<{ active: string; total: string }[]>`
    select coalesce(sum(stake) filter (where paused_height < 0 and unstaking_height < 0), 0)::text as active,
      coalesce(sum(stake), 0)::text as total
    from actors_of('validator', ${height}) a left join lateral value_at('bond', decode(a.address, 'hex'), ${height}) b on true,
      lateral (select a.staked_amount + coalesce((b.facts->>'tokens')::numeric, 0) as stake) s`,
  );
  return { height, ...firstRow(sums) };
}

export async function readGroupSummaries(
  database: Database,
  { height, has_proposals, per_page, cursor = '' }: ParsedRequestOf<typeof listGroupSummaries>,
): Promise<Reply<typeof listGroupSummaries>> {
  // One more than the page shows whether more follow.
  const most = has_proposals ? SEARCHED_GROUPS : per_page + 1;
  const searched = await database.query(
    'group_addresses',
    (sql) => sql<{ address: string; matches: boolean }[]>`
    select a.address, exists (
      select from ${has_proposals ? sql`proposals_of` : sql`group_at`}(a.address, ${height}) offset 0) as matches
    from group_addresses(${cursor}, ${most}) a where require_state(${height}) order by a.address collate "C"`,
  );
  const found = searched.filter(({ matches }) => matches).map(({ address }) => address);
  const rows = await database.query(
    'group_summaries',
    (sql) => sql<(Omit<GroupSummary, 'proposals'> & { proposals: string })[]>`
    select g.address, cardinality(g.members) as members, g.threshold,
      coalesce((select amount from account_at(wanted, ${height})), 0)::text as balance,
      (select coalesce(json_agg(p order by id), '[]')::text from (
        select id, message_type, cardinality(approvals) as approvals, executable_height, last_height
        from proposals_of(wanted, ${height})) p) as proposals
    from unnest(string_to_array(${found.slice(0, per_page).join()}, ',')) wanted, group_at(wanted, ${height}) g
    order by wanted collate "C"`,
  );
  return {
    groups: rows.map((row) => ({ ...row, proposals: JSON.parse(row.proposals) as GroupSummary['proposals'] })),
    next_cursor: found.length > per_page ? found[per_page - 1] : searched[most - 1]?.address,
  };
}
