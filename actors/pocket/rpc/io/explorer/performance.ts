import { type listValidatorPerformance, PERFORMANCE_DAYS } from '../../../api/routes/explorer.ts';
import { MAX_VALIDATORS } from '../../../chain/consensus/validators.ts';
import { SHARES_PER_UPOKT } from '../../../chain/state/delegation/shares.ts';
import type { Reply } from '../../core/json.ts';
import type { Database, Sql } from '../database.ts';

type Performance = Reply<typeof listValidatorPerformance>;
type Period = Pick<Performance, 'after_height' | 'duration_ms'>;

const YEAR_MS = 365 * 86_400_000;
/** The value of a share is compared over parts of the period, so that a slash leaves out only six hours. */
const PARTS = 4 * PERFORMANCE_DAYS;
/** The rows that are read for uptime: of one validator, and of all together. */
const UPTIME_ROWS = { each: 2_000, all: 100_000 };
/** The latest slashes that are read, of actors of any type. */
const MAX_SLASHES = 10_000;

/** The period begins after block 1 at the earliest, because the genesis time is arbitrary. */
export async function readPerformance(database: Database, height: bigint): Promise<Performance> {
  const [row] = await database.query(
    'validator_performance',
    (sql) => sql<(Period & { validators: string })[]>`
    with period as materialized (
      select tip.height, first.height as after_height, first.time as since, tip.timestamp_ms - first.timestamp_ms as duration_ms
      from v_blocks tip, lateral (
        select * from v_blocks where height = least(tip.height, greatest(1, (select state_from from v_extent), (
          select b.height from v_blocks b where b.time <= tip.time - make_interval(hours => ${24 * PERFORMANCE_DAYS}::int)
          order by b.time desc limit 1))) limit 1) first
      where tip.height = ${height}),
    marks as materialized (
      select m.height, (select timestamp_ms from v_blocks b where b.height = m.height) from (
        select distinct after_height + (height - after_height) * n / ${PARTS} as height from period, heights_between(0, ${PARTS}) n) m),
    slashes as materialized (
      select s.address, array_agg(s.height) as heights from period p, scan_slashes(p.since, ${MAX_SLASHES}) s
      where s.offence <> 'missing_proof' and s.height > p.after_height and s.height <= p.height group by 1),
    validators as materialized (
      select address, voting_power = 0 and paused_height < 0 and unstaking_height < 0 as is_waiting
      from validators_at(${height}) order by voting_power desc, total_stake desc, address limit ${MAX_VALIDATORS})
    select after_height, duration_ms, (
      select coalesce(json_agg(f order by address collate "C"), '[]')::text from (
        select v.address, case when not v.is_waiting then u.uptime end as uptime, u.is_estimated as uptime_estimated, y.*,
          coalesce(cardinality(s.heights), 0) as slashes
        from validators v left join slashes s using (address), lateral (${selectYield(sql)}) y,
          scan_uptime(v.address, p.after_height, p.height,
            (select least(${UPTIME_ROWS.each}, ${UPTIME_ROWS.all} / count(*)) from validators)) u) f) as validators
    from period p`,
  );
  return { height, ...row!, validators: JSON.parse(row!.validators) as Performance['validators'] };
}

/**
 * The yield of validator `v`, whose slashes are `s`. A bond that was emptied issues shares at their first value again.
 * That is no gain or loss, so a part does not count if the value fell, or rose from below the first value to reach it.
 */
function selectYield(sql: Sql) {
  return sql`
    select sum((tokens * old_shares - old_tokens * shares)::float8 / (old_tokens * shares)::float8)
        * ${YEAR_MS}::float8 / nullif(sum(duration_ms), 0)::float8 as annual_yield,
      coalesce(sum(duration_ms), 0) as yield_duration_ms
    from (
      select m.height, lag(m.height) over w as old_height, m.timestamp_ms - lag(m.timestamp_ms) over w as duration_ms,
        b.tokens, b.shares, lag(b.tokens) over w as old_tokens, lag(b.shares) over w as old_shares
      from marks m left join lateral (
        select (facts->>'tokens')::numeric as tokens, (facts->>'shares')::numeric as shares
        from value_at('bond', decode(v.address, 'hex'), m.height)) b on true
      window w as (order by m.height)) part
    where old_tokens > 0 and shares > 0 and tokens * old_shares >= old_tokens * shares
      and (old_tokens * ${SHARES_PER_UPOKT} >= old_shares or tokens * ${SHARES_PER_UPOKT} < shares)
      and not exists (select from unnest(s.heights) slash where slash > old_height and slash <= part.height)`;
}
