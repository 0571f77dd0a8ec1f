import { ACTOR_VALIDATOR } from '#chain/state/actor.ts';
import { IN_INDEX_ORDER } from '../fragments.ts';

/** The latest rows of a validator. With an equality on the address, the planner could read all actors by height. */
const validatorRows = (upTo: string, most: string): string => `
    select a.height, not a.removed and a.unstaking_height < 0 as is_due, a.missed_blocks > 0 or a.paused_height >= 0 as is_absent,
      a.removed, a.paused_height
    from actor a
    where a.actor_type = ${ACTOR_VALIDATOR} and a.address between decode(wanted, 'hex') and decode(wanted, 'hex') and a.height <= ${upTo}
    order by a.address desc, a.height desc limit ${most}`;

/** One height from each of `most` equal parts. The golden ratio varies its place, so a periodic fault cannot hide. */
const SAMPLED_HEIGHT = 'after + 1 + floor((n + n * 0.618034 % 1) * (at - after) / most)::bigint';

/** What the API reads for rewards and uptime. Each function reads about `most` rows, newest first. */
export const HOLDER_SCANS = `
-- The balance changes of an account in the blocks that changed its delegations. A block without any has one empty row.
create or replace function scan_delegator_changes(wanted text, at bigint, most bigint)
  returns table (height bigint, reason text, amount numeric) language sql stable ${IN_INDEX_ORDER} begin atomic
  select d.height, c.reason, c.amount from (
    select s.height from state_value s where s.tree = 'delegator' and s.key = decode(wanted, 'hex') and s.height <= at
    order by s.height desc offset 0) d
  left join lateral (select c.reason, c.amount from balance_change c where c.address = wanted and c.height = d.height offset 0) c on true
  limit most;
end;

create or replace function scan_slashes(since timestamptz, most bigint)
  returns table (height bigint, address text, offence text) language sql stable ${IN_INDEX_ORDER} begin atomic
  select c.height, c.address, c.detail from balance_change c where c.reason = 'slash' and to_timestamp(c.timestamp_ms / 1000.0) >= since
  order by to_timestamp(c.timestamp_ms / 1000.0) desc limit most;
end;

-- Covers the states above after, and up to at. A validator that signs writes no rows, so most have few, and are counted
-- exactly. One with more rows than that is sampled.
create or replace function scan_uptime(wanted text, after bigint, at bigint, most bigint)
  returns table (uptime double precision, is_estimated boolean) language sql stable ${IN_INDEX_ORDER} begin atomic
  with latest as materialized (${validatorRows('at', 'most')}),
  method as materialized (select count(*) = most and min(height) > after + 1 as is_estimated from latest),
  -- A validator that enters the set can be counted as missing only from the second block after that.
  entries as (
    select *, not is_absent and height > after and
      lag(removed or paused_height >= 0, 1, (select count(*) < most from latest)) over (order by height) as is_entry
    from latest),
  spans as (
    select is_due, is_absent,
      lag(height, 1, at + 1) over (order by height desc) - greatest(height + 2 * is_entry::integer, after + 1) as blocks
    from entries where not (table method)
    union all
    select is_due, is_absent, 1 from heights_between(0, most - 1) n, lateral (${validatorRows(SAMPLED_HEIGHT, '1')}) s
    where (table method))
  select sum(blocks * (not is_absent)::integer)::float8 / sum(blocks)::float8, (table method) from spans where is_due and blocks > 0;
end;

-- The latest pause of a validator that lasted beyond the height after, if any.
create or replace function scan_last_pause(wanted text, after bigint, at bigint, most bigint)
  returns table (height bigint, end_height bigint, offence text) language sql stable ${IN_INDEX_ORDER} begin atomic
  select paused_height, end_height, (
    select c.detail from balance_change c where c.address = wanted and c.height = paused_height and c.reason = 'slash' limit 1)
  from (select *, lag(height) over (order by height desc) as end_height from (${validatorRows('at', 'most')}) r) p
  where paused_height >= 0 and not removed and coalesce(end_height > after, true) order by p.height desc limit 1;
end;
`;
