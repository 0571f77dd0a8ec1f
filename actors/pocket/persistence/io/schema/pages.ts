/** Reads the packed pages and their index. The layouts are described in `core/history`. */
export const PAGES = `
-- A subquery, not a join: the pages must drive the plan, because most blocks may have none.
create or replace view committed_page as
  select * from block_page p where coalesce((select b.hash = p.block from block b where b.height = p.height), false);

-- A big-endian integer of at most 8 bytes, at an offset that counts from 0.
create or replace function integer_at(data bytea, start integer, size integer) returns bigint language sql immutable parallel safe
  return ('x' || lpad(encode(substr(data, start + 1, size), 'hex'), 16, '0'))::bit(64)::bigint;

-- A big-endian integer of at most 16 bytes.
create or replace function amount_of(bytes bytea) returns numeric language sql immutable parallel safe
  return integer_at(bytes, length(bytes) - 7, 7) + integer_at(bytes, length(bytes) - 14, 7) * 72057594037927936::numeric
    + integer_at(bytes, length(bytes) - 21, 7) * 5192296858534827628530496329220096;

-- The positions of a key in an index page, from high down to low.
create or replace function page_positions(data bytea, key bytea, low bigint, high bigint) returns setof bigint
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

-- The latest transactions (kind 0) or balances (kind 1) of a key, before a position: one index probe per segment, and one for
-- each further page. Each step depends on the one before, so the rows come newest first, and the limit ends the search.
-- An entry is kind << 62 | height << 24 | slot.
create or replace function index_positions_before(key bytea, kind integer, before_height bigint, before_slot integer, most bigint)
  returns table (height bigint, slot integer) language sql stable begin atomic
  select (item >> 24) & 274877906943, (item & 16777215)::integer
  from (
    select s.id, substr(key || '\\x000000000000000000000000000000000000000000000000'::bytea, 1, 24) as padded,
      (kind::bigint << 62) | (s.first_height << 24) as low,
      (kind::bigint << 62) + case when before_height > s.last_height then (s.last_height + 1) << 24
        else (before_height << 24) + least(greatest(before_slot, 0), 16777216) end - 1 as high
    from index_segment s where s.state = 'ready' and s.first_height <= before_height order by s.last_height desc offset 0) s
  cross join lateral (
    with recursive walk (first, data) as (
      (select p.first, p.data from index_page p
        where s.low <= s.high and p.segment = s.id and p.first <= s.padded || int8send(s.high) order by p.first desc limit 1)
      union all
      select n.first, n.data from walk w cross join lateral (
        select p.first, p.data from index_page p where p.segment = s.id and p.first < w.first
        order by p.first desc limit 1) n
      where w.first > s.padded || int8send(s.low))
    select w.data from walk w) p
  cross join lateral page_positions(p.data, key, s.low, s.high) item
  limit most;
end;

create or replace function index_positions(key bytea, kind integer, up_to bigint, most bigint) returns table (height bigint, slot integer)
  language sql stable begin atomic
  select * from index_positions_before(key, kind, up_to, 16777216, most);
end;

-- As generate_series, but the planner expects one row, however long the chain is.
create or replace function heights_between(first bigint, last bigint) returns setof bigint language plpgsql immutable strict parallel safe rows 1
  as 'begin return query select pg_catalog.generate_series(first, last); end';
`;
