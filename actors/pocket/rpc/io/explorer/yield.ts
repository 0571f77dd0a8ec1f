import { PROTOCOL_VERSION } from '#chain/governance/protocol-state.ts';
import { RULES_SINCE } from '#chain/governance/versions.ts';
import { MAX_COMMISSION } from '#chain/state/delegation/profile.ts';
import { SHARES_PER_UPOKT } from '#chain/state/delegation/shares.ts';
import { BLOCK_INDEX } from '../../core/balance-changes/entries.ts';
import type { Sql } from '../database.ts';

const YEAR_MS = 365 * 86_400_000;

/**
 * The yield of validator `v`, whose slashes are `s`, between the `marks` that end at `height`. It has one row, or none.
 * @param rows the most balance changes that it reads
 */
export function selectYield(sql: Sql, height: bigint, rows: number) {
  return sql`
    with bond as materialized (select * from (${selectBondYield(sql)}) y where annual_yield is not null)
    table bond
    union all
    select * from (${selectOwnYield(sql, height, rows)} offset 0) y where v.commission is not null and not exists (table bond)`;
}

/**
 * From the value of a share. A bond that was emptied issues shares at their first value again.
 * That is no gain or loss, so a part does not count if the value fell, or rose from below the first value to reach it.
 */
function selectBondYield(sql: Sql) {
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

/**
 * What a small delegation would have earned at today's commission. The output address is paid for the self-stake and
 * for the commission's part of the bond, so a payment gives the reward per token. Validators can share that address.
 */
function selectOwnYield(sql: Sql, height: bigint, rows: number) {
  const rate = sql`(v.commission::float8 / ${MAX_COMMISSION})`;
  return sql`
    with changes as materialized (
      select height, reason, amount from scan_recorded_changes(v.output_address, ${height + 1n}, -1, 0, 0, false, ${rows}, ${BLOCK_INDEX})),
    start as materialized (
      select least(${height}, greatest(coalesce((${selectFirstPaidMark(sql)}), ${height}), (select first_height - 1 from reason_start),
        (select min(height) from changes having count(*) = ${rows}))) as height),
    rewards as materialized (
      select * from changes c where height > (table start) and reason in ('block_reward', 'relay_reward')
        and (select proposer from v_blocks b where b.height = c.height) = v.address)
    select (1 - ${rate}) * growth * ${YEAR_MS}::float8 / nullif(duration_ms, 0), duration_ms
    from (select max(timestamp_ms) - (select timestamp_ms from v_blocks where height = (table start)) as duration_ms from marks) d, (
      select coalesce(sum(amount / nullif((select staked_amount from actor_at('validator', v.address, r.height))
        + ${rate} * coalesce((select (facts->>'tokens')::float8 from value_at('bond', decode(v.address, 'hex'), r.height)), 0), 0)), 0) as growth
      from rewards r) g`;
}

/** The first mark at which the validator was staked, and its rewards went to its present output address. */
function selectFirstPaidMark(sql: Sql) {
  return sql`
    select height from (select height from marks order by height offset 0) m
    where (select output_address from actor_at('validator', v.address, m.height)) = v.output_address
      and (select value::integer from param p where name = ${PROTOCOL_VERSION} and p.height <= m.height
        order by p.height desc limit 1) >= ${RULES_SINCE.outputRewards}
    order by height limit 1`;
}
