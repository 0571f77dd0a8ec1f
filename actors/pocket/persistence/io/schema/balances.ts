import { ANY_HEIGHT, addressKey, heightsAbove, hex, ROW_PROGRESS, unlessPruned } from './fragments.ts';
import { balanceOffset, balancePage, FENCE } from './layout.ts';
import { switchedView } from './switched-views.ts';

/** The amount at position `l`. As a subquery, it is read only if the caller selects it. */
const AMOUNT = `(select amount_of(substr(p.data, ${balanceOffset('l.slot')} + 21, length(p.data) / p.items - 20))
      from committed_page p where p.height = l.height and p.kind = 1 and p.page = ${balancePage('l.slot')})`;

/** The height of the checkpoint with which the history begins. */
export const BASE = '(select min(c.height) from checkpoint c where c.is_ready)';

/** The balances of accounts and pools. */
export const BALANCES = `
-- The balance of an address in the base checkpoint.
create or replace function base_balance(account_address text) returns table (height bigint, amount numeric)
  language sql stable begin atomic
  select integer_at(p.data, i * 44 + 36, 8), amount_of(substr(p.data, i * 44 + 21, 16))
  from (select c.data from checkpoint_page c where c.height = ${BASE} and c.first <= decode(account_address, 'hex')
    order by c.first desc limit 1) p
  cross join generate_series(0, 89) i
  where i * 44 < length(p.data) and substr(p.data, i * 44 + 1, 20) = decode(account_address, 'hex');
end;

create or replace function latest_balances_of(account_address text, up_to bigint, most bigint) returns table (height bigint, amount numeric)
  language sql stable begin atomic select * from (
  select l.height, coalesce(l.amount, ${AMOUNT})
  from (
    select i.height, i.slot, null::numeric as amount from index_positions(${addressKey('account_address')}, 1, up_to, most) i
    union all
    select b.height, null, b.amount from base_balance(account_address) b where b.height <= up_to
    order by height desc limit most) l) kept
  where require_state(up_to);
end;

-- Every balance that an address has had, with the height that set it.
create or replace function balances_of(account_address text) returns table (height bigint, amount numeric)
  language sql stable begin atomic
  select b.height, b.amount from latest_balances_of(account_address, ${ANY_HEIGHT}, null) b order by b.height;
end;

create or replace function account_at(account_address text, at bigint) returns table (address text, amount numeric, height bigint)
  language sql stable begin atomic ${unlessPruned(`
  select encode(decode(account_address, 'hex'), 'hex'), b.amount, b.height from latest_balances_of(account_address, at, 1) b`)};
end;

create or replace function accounts_at(at bigint) returns table (address text, amount numeric, height bigint)
  language sql stable begin atomic ${unlessPruned(`
  with start as (
    select coalesce((select max(c.height) from checkpoint c where c.is_ready and c.height <= at), ${BASE}) as height)
  select encode(l.address, 'hex'), amount_of(l.amount), l.height from (
    select distinct on (r.address) r.* from (
      select substr(c.data, i * 44 + 1, 20) as address, substr(c.data, i * 44 + 21, 16) as amount,
        integer_at(c.data, i * 44 + 36, 8) as height
      from checkpoint_page c cross join generate_series(0, 89) i
      where c.height = (select s.height from start s) and i * 44 < length(c.data)
      union all
      select substr(d.data, i * d.width + 1, 20), substr(d.data, i * d.width + 21, d.width - 20), p.height
      from committed_page p
      cross join lateral (select p.data || ''::bytea as data, length(p.data) / p.items as width ${FENCE}) d
      cross join lateral generate_series(0, p.items - 1) i
      where p.kind = 1 and p.height > (select s.height from start s) and p.height <= at) r
    order by r.address desc, r.height desc) l
  where l.height <= at`)};
end;

create or replace view block_balance as
  select p.height, substr(d.data, i * d.width + 1, 20) as address, substr(d.data, i * d.width + 21, d.width - 20) as amount
  from committed_page p
  cross join lateral (select p.data || ''::bytea as data, length(p.data) / p.items as width ${FENCE}) d
  cross join lateral generate_series(0, p.items - 1) i
  where p.kind = 1;

-- Whole pages, for a reader that unpacks them itself.
create or replace view checkpoint_balance_page as
  select height, first, data, 44 as row_bytes, 16 as amount_bytes from checkpoint_page;

create or replace view block_balance_page as
  select height, page, data, length(data) / items as row_bytes, length(data) / items - 20 as amount_bytes
  from committed_page where kind = 1;

create or replace view unfilled_balance as
  select ${hex('b.address')} as address, b.amount, h as height
  from ${heightsAbove('accounts_height')} cross join lateral (select * from block_balance where height = h ${FENCE}) b;

create or replace view account_pages as select * from accounts_at(${ANY_HEIGHT});

-- NOT IN is always hashed. For an anti-join the planner would choose a nested loop, because it expects few unfilled balances.
create or replace view account_rows as
  select * from account_row
  where (select accounts_height from ${ROW_PROGRESS}) is not null and address not in (select address from unfilled_balance)
  union all
  select address, amount_of(amount), height
  from (select distinct on (address) * from unfilled_balance order by address, height desc) latest
  union all
  select * from account_pages where (select accounts_height from ${ROW_PROGRESS}) is null;

${switchedView('v_accounts')}

create or replace function pool_name(address bytea) returns text language sql immutable
  return convert_from(rtrim(address, '\\x00'::bytea), 'UTF8');

-- The latest row of every pool, with one index probe for each, however many rows it has.
create or replace view pool_latest as
  with recursive latest (address, height, amount) as (
    (select address, height, amount from pool order by address desc, height desc limit 1)
    union all
    select n.address, n.height, n.amount from latest l cross join lateral (
      select a.address, a.height, a.amount from pool a where a.address < l.address
      order by a.address desc, a.height desc limit 1) n)
  select address, height, amount from latest;

create or replace function pools_at(at bigint) returns table (address text, name text, amount numeric, height bigint)
  language sql stable begin atomic ${unlessPruned(`
  select encode(k.address, 'hex'), pool_name(k.address), l.amount, l.height from pool_latest k cross join lateral (
    select p.amount, p.height from pool p where p.address = k.address and p.height <= at
    order by p.height desc limit 1) l`)};
end;

create or replace view v_pools as select * from pools_at(${ANY_HEIGHT});
`;
