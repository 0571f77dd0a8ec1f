import type { Migration } from './migration.ts';

/**
 * Adds the tables that store transactions and balances in packed pages, and the functions that read them. The layouts
 * are described in `core/history`. The views keep reading the old tables until migration 16.
 */
export const pages: Migration = {
  version: 15,
  name: 'pages',
  sql: `
-- Migration 16 drops these relations. Failing now leaves a database that the earlier release can still open.
do $$ declare objects text; begin
  select string_agg(distinct regexp_replace(pg_describe_object(classid, objid, 0), '^rule _RETURN on ', ''), ', ') into objects
  from pg_depend d
  where refclassid = 'pg_class'::regclass and refobjid in ('tx'::regclass, 'account'::regclass, 'account_latest'::regclass)
    and deptype = 'n'
    and not exists (select from pg_depend own
      where (own.classid, own.objid, own.refobjid) = (d.classid, d.objid, d.refobjid) and own.deptype <> 'n')
    and (classid, objid) not in (
      select 'pg_rewrite'::regclass, oid from pg_rewrite where ev_class in ('v_transactions'::regclass, 'account_latest'::regclass)
      union all
      select 'pg_proc'::regclass, unnest('{accounts_at(bigint), "account_at(text, bigint)", balances_of(text),
        "latest_of(text, bigint)", transaction_by_hash(text), transactions_of(text)}'::regprocedure[]));
  if objects is not null then
    raise dependent_objects_still_exist using message = 'the tables tx and account are used by ' || objects;
  end if;
end $$;

-- The transactions (kind 0) and changed balances (kind 1) of staged and committed blocks.
create table block_page (
  height bigint not null,
  lasts_until bigint,
  page integer not null,
  kind smallint not null,
  items smallint not null,
  block bytea not null,
  data bytea not null,
  primary key (height, kind, page, block)
);
create index block_page_lasting on block_page (lasts_until) where lasts_until is not null;

-- All balances at a height. The lowest checkpoint is the base of the history. Those with ordinal 0 are kept.
create table checkpoint (
  height bigint primary key,
  accounts integer not null,
  is_ready boolean not null,
  ordinal smallint not null
);

create table checkpoint_page (
  height bigint not null,
  first bytea not null,
  data bytea not null,
  primary key (height, first)
) with (autovacuum_vacuum_scale_factor = 0.05);

-- Sorted runs of index entries. The heights of ready segments do not overlap.
create table index_segment (
  id bigint generated always as identity primary key,
  level smallint not null,
  state text not null check (state in ('building', 'ready', 'dropped')),
  first_height bigint not null,
  last_height bigint not null,
  written_from bigint not null,
  transactions bigint not null,
  sources bigint[] not null default '{}',
  progress bytea
);

create table index_page (
  segment bigint not null,
  first bytea not null,
  data bytea not null,
  primary key (segment, first)
) with (autovacuum_vacuum_scale_factor = 0.05);

-- Hashes and signatures do not compress.
alter table block_page alter column data set storage external;
alter table state_value alter column value set storage external;
alter table checkpoint_page alter column first set storage plain, alter column data set storage plain;
alter table index_page alter column first set storage plain, alter column data set storage plain;

-- The conversion reads the old balances by height.
create index account_height on account (height);

-- A subquery, not a join: the pages must drive the plan, because most blocks may have none.
create view committed_page as
  select * from block_page p where coalesce((select b.hash = p.block from block b where b.height = p.height), false);

-- A big-endian integer of at most 8 bytes, at an offset that counts from 0.
create function integer_at(data bytea, start integer, size integer) returns bigint language sql immutable parallel safe
  return ('x' || lpad(encode(substr(data, start + 1, size), 'hex'), 16, '0'))::bit(64)::bigint;

-- A big-endian integer of at most 16 bytes.
create function amount_of(bytes bytea) returns numeric language sql immutable parallel safe
  return integer_at(bytes, length(bytes) - 7, 7) + integer_at(bytes, length(bytes) - 14, 7) * 72057594037927936::numeric
    + integer_at(bytes, length(bytes) - 21, 7) * 5192296858534827628530496329220096;

-- The positions of a key in an index page, from high down to low.
create function page_positions(data bytea, key bytea, low bigint, high bigint) returns setof bigint
  language plpgsql immutable parallel safe rows 2 as $$
declare
  width integer := get_byte(data, 0);
  step integer := width + 2;
  keys integer := get_byte(data, 1) * 256 + get_byte(data, 2);
  below integer := 0;
  above integer := keys;
  start integer;
  item bigint;
begin
  while below < above loop
    start := (below + above) / 2;
    if substr(data, 4 + start * step, width) < key then below := start + 1; else above := start; end if;
  end loop;
  start := 3 + below * step;
  if below = keys or substr(data, start + 1, width) <> key then return; end if;
  for n in reverse get_byte(data, start + width) * 256 + get_byte(data, start + width + 1) - 1
    .. case when below = 0 then 0 else get_byte(data, start - 2) * 256 + get_byte(data, start - 1) end
  loop
    item := ('x' || encode(substr(data, 4 + keys * step + 8 * n, 8), 'hex'))::bit(64)::bigint;
    exit when item < low;
    if item <= high then return next item; end if;
  end loop;
end $$;

-- The latest transactions (kind 0) or balances (kind 1) of a key, up to a height: one index probe per segment, and one for
-- each further page. Each step depends on the one before, so the rows come newest first, and the limit ends the search.
create function index_positions(key bytea, kind integer, up_to bigint, most bigint) returns table (height bigint, slot integer)
  language sql stable begin atomic
  select (item >> 24) & 274877906943, (item & 16777215)::integer
  from (
    select s.id, substr(key || '\\x000000000000000000000000000000000000000000000000'::bytea, 1, 24) as padded,
      (kind::bigint << 62) | (s.first_height << 24) as low,
      (kind::bigint << 62) | (least(s.last_height, up_to) << 24) | 16777215 as high
    from index_segment s where s.state = 'ready' and s.first_height <= up_to order by s.last_height desc offset 0) s
  cross join lateral (
    with recursive walk (first, data) as (
      (select p.first, p.data from index_page p where p.segment = s.id and p.first <= s.padded || int8send(s.high)
        order by p.first desc limit 1)
      union all
      select n.first, n.data from walk w cross join lateral (
        select p.first, p.data from index_page p where p.segment = s.id and p.first < w.first
        order by p.first desc limit 1) n
      where w.first > s.padded || int8send(s.low))
    select w.data from walk w) p
  cross join lateral page_positions(p.data, key, s.low, s.high) item
  limit most;
end;
`,
};
