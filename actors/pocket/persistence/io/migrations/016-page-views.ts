import { convertRows } from './convert-rows.ts';
import type { Migration } from './migration.ts';

const ANY_HEIGHT = '9223372036854775807';

/** Concatenation copies the value, so a page is fetched from its TOAST table once and not for each field. */
const LOADED = `(select p.data || ''::bytea as data offset 0) d`;

/**
 * The transactions of page `p` whose numbers `i` the given relation lists, with the columns of `v_transactions`.
 * @param size the expression for a transaction's length, which migration `ibc` replaces
 */
export const transactionsIn = (numbers: string, size = 'n.place & 32767') => `
  select p.page * 128 + r.i as index, encode(substr(d.data, r.i * 46 + 1, 32), 'hex') as hash,
    case when r.is_plain then 0 else integer_at(d.data, r.head, 4)::bit(32)::integer end as code,
    case when r.is_plain then '' else convert_from(substr(d.data, f.type_at + get_byte(d.data, r.head + 10),
      integer_at(d.data, r.head + 4, 4)::integer), 'UTF8') end collate "default" as error,
    encode(case when r.is_plain then substr(d.data, r.start + 9, 20)
      else substr(d.data, r.head + 12, get_byte(d.data, r.head + 8)) end, 'hex') as signer,
    encode(case when r.is_plain then substr(d.data, r.start + 31, 20)
      else substr(d.data, f.recipient_at, get_byte(d.data, r.head + 9)) end, 'hex') as recipient,
    case when r.is_plain then 'utility.MessageSend'
      else convert_from(substr(d.data, f.type_at, get_byte(d.data, r.head + 10)), 'UTF8') end collate "default" as message_type,
    integer_at(d.data, r.i * 46 + 32, 8) as valid_until_height,
    case when r.is_plain
      then overlay(substr(d.data, r.start + 1, r.size - 39) placing 'type.googleapis.com/utility.MessageSend'::bytea from 5 for 0)
      else substr(d.data, r.start + 1, r.size) end as bytes
  from ${LOADED}
  cross join lateral (
    select n.i, (n.place >> 16)::integer as start, (${size})::integer as size, n.place & 32768 = 0 as is_plain,
      ((n.place >> 16) + (${size}))::integer as head
    from (select i, integer_at(d.data, i * 46 + 40, 6) as place from ${numbers} where i < p.items offset 0) n) r
  cross join lateral (
    select r.head + 12 + get_byte(d.data, r.head + 8) as recipient_at,
      r.head + 12 + get_byte(d.data, r.head + 8) + get_byte(d.data, r.head + 9) as type_at) f
  offset 0`;

const addressKey = (hex: string) => `'\\x01'::bytea || decode(${hex}, 'hex')`;

/** The amount at position `l`. As a subquery, it is read only if the caller selects it. */
const AMOUNT = `(select amount_of(substr(p.data, l.slot % 1024 * (length(p.data) / p.items) + 21, length(p.data) / p.items - 20))
      from committed_page p where p.height = l.height and p.kind = 1 and p.page = l.slot / 1024)`;

const BASE = '(select min(c.height) from checkpoint c where c.is_ready)';

/** Replaces tables `tx` and `account` with the pages of migration 15. Public views and functions keep their rows. */
export const pageViews: Migration = {
  version: 16,
  name: 'page-views',
  prepare: convertRows,
  sql: `
create or replace view v_transactions as
  select p.height, t.* from committed_page p cross join lateral (${transactionsIn('generate_series(0, 127) i')}) t
  where p.kind = 0;

create function transaction_at(block_height bigint, block_index integer) returns setof v_transactions
  language sql stable begin atomic
  select p.height, t.* from committed_page p cross join lateral (${transactionsIn('(select block_index % 128 as i) one')}) t
  where p.height = block_height and p.kind = 0 and p.page = block_index / 128 and block_index >= 0;
end;

create or replace function transaction_by_hash(transaction_hash text) returns setof v_transactions
  language sql stable begin atomic
  select t.* from index_positions('\\x00'::bytea || substr(decode(transaction_hash, 'hex'), 1, 6), 0, ${ANY_HEIGHT}, null) l
  cross join lateral (select * from transaction_at(l.height, l.slot) offset 0) t
  where t.hash = encode(decode(transaction_hash, 'hex'), 'hex') limit 1;
end;

-- The index leaves out the empty address, which stands for no signer or no recipient. The setting also prevents inlining, so
-- lookups of other addresses do not plan this scan.
create function latest_unaddressed(most bigint) returns table (height bigint, index integer)
  language sql stable rows 1 set jit = off begin atomic
  select p.height, t.index from committed_page p cross join lateral (${transactionsIn('generate_series(0, 127) i')}) t
  where p.kind = 0 and '' in (t.signer, t.recipient) order by p.height desc, t.index desc limit most;
end;

create or replace function latest_of(address text, most bigint) returns table (height bigint, index integer)
  language sql stable begin atomic
  select l.height, l.slot from index_positions(${addressKey('address')}, 0, ${ANY_HEIGHT}, most) l
  union all
  select * from latest_unaddressed(most) where decode(address, 'hex') = '';
end;

create or replace function transactions_of(address text) returns setof v_transactions language sql stable begin atomic
  select l.height, l.index, t.hash, t.code, t.error, t.signer, t.recipient, t.message_type, t.valid_until_height, t.bytes
  from (select * from latest_of(address, null) order by height, index) l
  cross join lateral (select * from transaction_at(l.height, l.index) offset 0) t;
end;

create function latest_transactions(most bigint) returns table (height bigint, index integer)
  language sql stable begin atomic
  select p.height, p.page * 128 + i
  from (select c.height, c.page, c.items from committed_page c where c.kind = 0
    order by c.height desc, c.page desc limit most) p
  cross join lateral (select i from generate_series(127, 0, -1) i where i < p.items offset 0) n
  limit most;
end;

-- Between these heights all pages are committed, because a commit deletes those of its rivals.
create function transaction_count(most bigint) returns bigint language sql stable begin atomic
  select count(*) from (
    select from block_page p cross join lateral (select from generate_series(0, 127) i where i < p.items offset 0) n
    where p.kind = 0 and p.height between (select blocks_from from v_extent) and (select latest from v_extent)
    limit most) t;
end;

-- The balance of an address in the base checkpoint.
create function base_balance(account_address text) returns table (height bigint, amount numeric)
  language sql stable begin atomic
  select integer_at(p.data, i * 44 + 36, 8), amount_of(substr(p.data, i * 44 + 21, 16))
  from (select c.data from checkpoint_page c where c.height = ${BASE} and c.first <= decode(account_address, 'hex')
    order by c.first desc limit 1) p
  cross join generate_series(0, 89) i
  where i * 44 < length(p.data) and substr(p.data, i * 44 + 1, 20) = decode(account_address, 'hex');
end;

create function latest_balances_of(account_address text, up_to bigint, most bigint) returns table (height bigint, amount numeric)
  language sql stable begin atomic
  select l.height, coalesce(l.amount, ${AMOUNT})
  from (
    select i.height, i.slot, null::numeric as amount from index_positions(${addressKey('account_address')}, 1, up_to, most) i
    union all
    select b.height, null, b.amount from base_balance(account_address) b where b.height <= up_to
    order by height desc limit most) l;
end;

create or replace function balances_of(account_address text) returns table (height bigint, amount numeric)
  language sql stable begin atomic
  select b.height, b.amount from latest_balances_of(account_address, ${ANY_HEIGHT}, null) b order by b.height;
end;

create or replace function account_at(account_address text, at bigint) returns table (address text, amount numeric, height bigint)
  language sql stable begin atomic
  select encode(decode(account_address, 'hex'), 'hex'), b.amount, b.height from latest_balances_of(account_address, at, 1) b;
end;

create or replace function accounts_at(at bigint) returns table (address text, amount numeric, height bigint)
  language sql stable begin atomic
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
      cross join lateral (select p.data || ''::bytea as data, length(p.data) / p.items as width offset 0) d
      cross join lateral generate_series(0, p.items - 1) i
      where p.kind = 1 and p.height > (select s.height from start s) and p.height <= at) r
    order by r.address desc, r.height desc) l
  where l.height <= at;
end;

-- Functions run with the caller's privileges. Whoever could read the old tables can read the new ones.
do $$ declare reader text; begin
  for reader in
    select distinct case when a.grantee = 0 then 'public' else a.grantee::regrole::text end
    from pg_class c, aclexplode(c.relacl) a
    where c.oid in ('tx'::regclass, 'account'::regclass) and a.privilege_type = 'SELECT' and a.grantee <> c.relowner
  loop
    execute 'grant select on block_page, committed_page, checkpoint, checkpoint_page, index_segment, index_page to ' || reader;
  end loop;
end $$;

drop view account_latest;
drop table tx, account;
`,
};
