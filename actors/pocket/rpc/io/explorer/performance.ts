import { type listValidatorPerformance, PERFORMANCE_DAYS } from '#api/routes/holders/explorer.ts';
import { MAX_VALIDATORS } from '#chain/consensus/validators.ts';
import type { Reply } from '../../core/json.ts';
import type { Database, Sql } from '../database.ts';
import { firstRow } from '../queries/rows.ts';
import { selectYield } from './yield.ts';

type Performance = Reply<typeof listValidatorPerformance>;
type Period = Record<'height' | 'after_height' | 'duration_ms', bigint>;
type Figures = Performance['validators'][number];

interface Validator {
  readonly address: string;
  readonly output_address: string;
  /** Null without a profile. */
  readonly commission: number | null;
  /** Where its uptime begins, if not with the period. */
  readonly entry_height?: number | undefined;
}

/** The value of a share is compared over parts of the period, so that a slash leaves out only six hours. */
const PARTS = 4 * PERFORMANCE_DAYS;
/** The rows that are read for uptime: of one validator, and of all together. */
const UPTIME_ROWS = { each: 2_000, all: 100_000 };
/** A reward takes several lookups, so a yield reads this fraction of as many rows. */
const REWARD_ROWS_SHARE = 0.5;
/** The latest slashes that are read, of actors of any type. */
const MAX_SLASHES = 10_000;
/** The validators of one statement. If all have missed many blocks, one statement for all would approach its timeout. */
const BATCH = 20;

/** @throws HEIGHT_PRUNED if pruning overtakes it */
export async function readPerformance(database: Database, height: bigint): Promise<Performance> {
  const period = firstRow(await database.query('performance_period', (sql) => selectPeriod(sql, height)));
  const listed = await database.query('performance_validators', (sql) => selectValidators(sql, height));
  const entries = await readEntryHeights(database, marksOf(period));
  const uptimeRows = Math.min(UPTIME_ROWS.each, Math.floor(UPTIME_ROWS.all / listed.length));
  const validators: Figures[] = [];
  for (let first = 0; first < listed.length; first += BATCH) {
    const batch = listed.slice(first, first + BATCH).map((one) => ({ ...one, entry_height: entries.get(one.address) }));
    const rows = await database.query('validator_performance', (sql) => selectFigures(sql, period, batch, uptimeRows));
    validators.push(
      ...rows.map(({ pause, ...row }) => (pause === null ? row : { ...row, last_pause: JSON.parse(pause) })),
    );
  }
  return { ...period, validators };
}

/** The heights that divide the period into parts, with both its ends. */
function marksOf({ after_height, height }: Period): number[] {
  const [after, blocks] = [Number(after_height), Number(height - after_height)];
  return [...new Set(Array.from({ length: PARTS + 1 }, (_, n) => after + Math.floor((blocks * n) / PARTS)))];
}

/**
 * A validator that waits for a place in a full set misses no blocks, even if it is offline.
 * @returns for each one that waited, the mark after it last did, or the last mark if it still does
 */
async function readEntryHeights(database: Database, marks: readonly number[]): Promise<Map<string, number>> {
  const entries = new Map<string, number>();
  for (const [n, mark] of marks.entries()) {
    const waiting = await database.query(
      'waiting_validators',
      (sql) => sql<{ address: string }[]>`
        select address from validators_at(${mark}) where voting_power = 0 and paused_height < 0 and unstaking_height < 0`,
    );
    for (const { address } of waiting) entries.set(address, marks[n + 1] ?? mark);
  }
  return entries;
}

/** The period begins after block 1 at the earliest, because the genesis time is arbitrary. */
function selectPeriod(sql: Sql, height: bigint) {
  return sql<Period[]>`
    select tip.height, first.height as after_height, tip.timestamp_ms - first.timestamp_ms as duration_ms
    from v_blocks tip, lateral (
      select * from v_blocks where height = least(tip.height, greatest(1, (select state_from from v_extent), (
        select b.height from v_blocks b where b.time <= tip.time - make_interval(hours => ${24 * PERFORMANCE_DAYS}::int)
        order by b.time desc limit 1))) limit 1) first
    where tip.height = ${height} and require_state(${height})`;
}

function selectValidators(sql: Sql, height: bigint) {
  return sql<Validator[]>`
    select address, output_address, commission
    from (select * from validators_at(${height}) order by voting_power desc, total_stake desc, address limit ${MAX_VALIDATORS}) v
    order by address collate "C"`;
}

function selectFigures(sql: Sql, period: Period, validators: readonly Validator[], uptimeRows: number) {
  const { after_height: after, height } = period;
  return sql<(Figures & { pause: string | null })[]>`
    with marks as materialized (
      select m.height, (select timestamp_ms from v_blocks b where b.height = m.height) from (
        select unnest(string_to_array(${marksOf(period).join()}, ','))::bigint as height) m),
    slashes as materialized (
      select address, array_agg(height) as heights from scan_slashes((select time from v_blocks where height = ${after}), ${MAX_SLASHES})
      where offence <> 'missing_proof' and height > ${after} and height <= ${height} group by 1)
    select v.address, u.uptime, u.is_estimated as uptime_estimated, y.annual_yield,
      coalesce(y.yield_duration_ms, 0) as yield_duration_ms, coalesce(cardinality(s.heights), 0) as slashes,
      (select to_json(p)::text from scan_last_pause(v.address, ${after}, ${height}, ${uptimeRows}) p) as pause
    from json_to_recordset(${JSON.stringify(validators)}::text::json) v (address text, output_address text, commission integer, entry_height bigint)
      left join slashes s using (address) left join lateral (${selectYield(sql, height, Math.floor(uptimeRows * REWARD_ROWS_SHARE))}) y on true,
      scan_uptime(v.address, coalesce(v.entry_height, ${after}), ${height}, ${uptimeRows}) u
    where require_state(${after}) order by v.address collate "C"`;
}
