import { type listValidatorPerformance, PERFORMANCE_DAYS } from '../../../api/routes/explorer.ts';
import { MAX_VALIDATORS } from '../../../chain/consensus/validators.ts';
import { SHARES_PER_UPOKT } from '../../../chain/state/delegation/shares.ts';
import type { Reply } from '../../core/json.ts';
import type { Database, Sql } from '../database.ts';

type Performance = Reply<typeof listValidatorPerformance>;
type Period = Record<'height' | 'after_height' | 'duration_ms', bigint>;
type Figures = Performance['validators'][number];

interface Validator {
  readonly address: string;
  /** It is active, but the validator set is full. */
  readonly is_waiting: boolean;
}

const YEAR_MS = 365 * 86_400_000;
/** The value of a share is compared over parts of the period, so that a slash leaves out only six hours. */
const PARTS = 4 * PERFORMANCE_DAYS;
/** The rows that are read for uptime: of one validator, and of all together. */
const UPTIME_ROWS = { each: 2_000, all: 100_000 };
/** The latest slashes that are read, of actors of any type. */
const MAX_SLASHES = 10_000;
/** The validators of one statement. If all have missed many blocks, one statement for all would approach its timeout. */
const BATCH = 20;

/** @throws HEIGHT_PRUNED if pruning overtakes it */
export async function readPerformance(database: Database, height: bigint): Promise<Performance> {
  const [period] = await database.query('performance_period', (sql) => selectPeriod(sql, height));
  const listed = await database.query('performance_validators', (sql) => selectValidators(sql, height));
  const uptimeRows = Math.min(UPTIME_ROWS.each, Math.floor(UPTIME_ROWS.all / listed.length));
  const validators: Figures[] = [];
  for (let first = 0; first < listed.length; first += BATCH) {
    const batch = listed.slice(first, first + BATCH);
    validators.push(
      ...(await database.query('validator_performance', (sql) => selectFigures(sql, period!, batch, uptimeRows))),
    );
  }
  return { ...period!, validators };
}

/** The period begins after block 1 at the earliest, because the genesis time is arbitrary. */
function selectPeriod(sql: Sql, height: bigint) {
  return sql<Period[]>`
    select tip.height, first.height as after_height, tip.timestamp_ms - first.timestamp_ms as duration_ms
    from v_blocks tip, lateral (
      select * from v_blocks where height = least(tip.height, greatest(1, (select state_from from v_extent), (
        select b.height from v_blocks b where b.time <= tip.time - make_interval(hours => ${24 * PERFORMANCE_DAYS}::int)
        order by b.time desc limit 1))) limit 1) first
    where tip.height = ${height}`;
}

function selectValidators(sql: Sql, height: bigint) {
  return sql<Validator[]>`
    select address, voting_power = 0 and paused_height < 0 and unstaking_height < 0 as is_waiting
    from (select * from validators_at(${height}) order by voting_power desc, total_stake desc, address limit ${MAX_VALIDATORS}) v
    order by address collate "C"`;
}

function selectFigures(
  sql: Sql,
  { after_height: after, height }: Period,
  validators: readonly Validator[],
  uptimeRows: number,
) {
  return sql<Figures[]>`
    with marks as materialized (
      select m.height, (select timestamp_ms from v_blocks b where b.height = m.height) from (
        select distinct ${after} + ${height - after} * n / ${PARTS} as height from heights_between(0, ${PARTS}) n) m),
    slashes as materialized (
      select address, array_agg(height) as heights from scan_slashes((select time from v_blocks where height = ${after}), ${MAX_SLASHES})
      where offence <> 'missing_proof' and height > ${after} and height <= ${height} group by 1)
    select v.address, case when not v.is_waiting then u.uptime end as uptime, u.is_estimated as uptime_estimated, y.*,
      coalesce(cardinality(s.heights), 0) as slashes
    from json_to_recordset(${JSON.stringify(validators)}::text::json) v (address text, is_waiting boolean)
      left join slashes s using (address), lateral (${selectYield(sql)}) y, scan_uptime(v.address, ${after}, ${height}, ${uptimeRows}) u
    where require_state(${after}) order by v.address collate "C"`;
}

/**
 * The yield of validator `v`, whose slashes are `s`. A bond that was emptied issues shares at their first value again.
 * That is no gain or loss, so a part does not count if the value fell, or rose from below the first value to reach it.
 */
function selectYield(sql: Sql) {
  return sql`
    select sum((tokens * old_shares - old_tokens * shares)::float8 / (old_tokens * shares)::float8)
        * ${YEAR_MS}::float8 / nullif(sum(duration_ms), 0)::float8 as annual_yield,
      coalesce(sum(duration_ms), 0)::bigint as yield_duration_ms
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
