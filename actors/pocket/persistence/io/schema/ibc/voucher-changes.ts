import { ANY_HEIGHT } from '../fragments.ts';
import { FENCE } from '../layout.ts';
import { amountIn, latest, startsWith } from './state.ts';

/** A derived change follows the recorded ones of its block. */
const DERIVED_ORDINAL = 2 ** 31 - 1;
const BASE = '(select state_from from v_extent)';

const RECORDED = `
  select c.address, c.height, c.ordinal, c.index, to_timestamp(c.timestamp_ms / 1000.0) as time, c.hash, c.denom collate "C" as denom,
    c.reason, c.amount, c.counterparty, c.detail, c.foreign_address, c.memo
  from voucher_change c`;

/** The balances with a prefix that may have changed without a record. Those up to the base are the opening balances. */
const unrecordedBalances = (prefix: string): string => `
  select v.key, greatest(v.height, ${BASE}) as height, v.height as written_at, v.value, substr(v.key, 50) as denom
  from ibc_value v where v.tree = 'token' and ${startsWith('v.key', prefix)}
    and v.height <= greatest(${BASE}, (select first_height - 1 from transfer_start))`;

/** What each balance `u` changed in its block, less what is recorded. */
const derived = (balances: string): string => `
  select substr(u.key, 9, 40) collate "default" as address, u.height, ${DERIVED_ORDINAL} as ordinal, null::integer as index,
    (select b.time from v_blocks b where b.height = u.height) as time, null::text as hash, u.denom,
    case when u.height = ${BASE} then 'opening_balance' else 'unrecorded' end as reason, d.amount,
    ''::text as counterparty, ''::text as detail, null::text as foreign_address, null::text as memo
  from (${balances}) u cross join lateral (
    select coalesce(${amountIn('u.value')}, 0)
      - coalesce((select ${amountIn('p.value')} from ${latest('token', 'u.key', 'u.written_at - 1')} p), 0)
      - (select coalesce(sum(c.amount), 0) from voucher_change c
        where c.address = substr(u.key, 9, 40) collate "default" and c.height = u.height and c.denom = u.denom) as amount ${FENCE}) d
  where d.amount <> 0`;

/** A voucher without supply has no path in the latest state, so this reads the last one that it had. */
const withPath = (changes: string): string => `
  select c.address, c.height, c.ordinal, c.index, c.time, c.hash, c.denom, (
      select d.facts->>'path' from ibc_value d where d.tree = 'token' and d.key = 'denom/' || c.denom and d.value is not null
      order by d.height desc limit 1) as path,
    c.reason, c.amount, c.counterparty, c.detail, c.foreign_address, c.memo
  from (${changes}) c`;

/** The changes of `owner` from the position `at_…` on, in an order. Each branch reads only as many as are wanted. */
const page = (order: 'asc' | 'desc'): string => {
  const follows = order === 'asc' ? '>=' : '<';
  return `${withPath(`
    (${RECORDED} where c.address = lower(owner) and (c.height, c.ordinal) ${follows} (at_height, at_ordinal)
      order by c.height ${order}, c.ordinal ${order} limit most)
    union all
    (${derived(`
      select * from (${unrecordedBalances(`'balance/' || lower(owner) || '/'`)}) u
      where (u.height, ${DERIVED_ORDINAL}, u.denom) ${follows} (at_height, at_ordinal, at_denom collate "C")
      order by u.height ${order}, u.denom ${order} ${FENCE}`)}
      order by u.height ${order}, u.denom ${order} limit most)
    order by height ${order}, ordinal ${order}, denom ${order} limit most`)}
  where at_height < 0 or require_state(at_height) order by c.height ${order}, c.ordinal ${order}, c.denom ${order}`;
};

const parameters = (height: string): string =>
  `owner text, most bigint, at_height bigint default ${height}, at_ordinal integer default 0, at_denom text default ''`;

/** Every change of a voucher's balance. The changes of an account add up to its balance. */
export const VOUCHER_CHANGES = `
create or replace view v_voucher_changes as ${withPath(`${RECORDED} union all ${derived(unrecordedBalances(`'balance/'`))}`)};

create or replace function voucher_changes_before(${parameters(ANY_HEIGHT)})
  returns setof v_voucher_changes language sql stable begin atomic ${page('desc')};
end;

create or replace function voucher_changes_from(${parameters('-1')})
  returns setof v_voucher_changes language sql stable begin atomic ${page('asc')};
end;
`;
