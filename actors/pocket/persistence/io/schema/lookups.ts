import { READY_SEGMENTS } from './fragments.ts';

/** The number of 3 bytes at an offset of `bytes`. PL/pgSQL would look for `integer_at` in the caller's search path. */
const numberAt = (offset: string): string =>
  `(get_byte(bytes, ${offset}) << 16) + (get_byte(bytes, ${offset} + 1) << 8) + get_byte(bytes, ${offset} + 2)`;

/** The columns `height` and `slot` of the index entry `e.item`, for a `kind`. */
export const ITEM_POSITION = `case when e.item < 0 then (e.item >> 29) & 8589934591 else (e.item >> 24) & 274877906943 end as height,
      case when e.item >= 0 then e.item & 16777215 when kind = 0 then (e.item >> 15) & 16383 else e.item & 32767 end::integer as slot`;

/** Joins segment `s` with the key's last page, `top`. A segment without the key drops out after this one probe. */
export const LAST_PAGE = `cross join lateral (
    select * from (
      select p.first, p.data from index_page p where p.segment = s.id and p.first <= s.padded || int8send(-1)
      order by p.first desc limit 1) p
    where position(substr(key, 2) in p.data) > 0 offset 0) top`;

/** Finds hashes and addresses in the index. The layouts of keys, positions, pages and tail rows are in `core/history`. */
export const LOOKUPS = `
-- The positions of a key in an index page, from high down to low.
create or replace function page_positions(data bytea, key bytea, low bigint, high bigint) returns setof bigint
  language plpgsql immutable parallel safe rows 2 as $$
declare
  width integer := get_byte(data, 0);
  step integer := width + 2;
  keys integer := (get_byte(data, 1) & 127) * 256 + get_byte(data, 2);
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
    -- Pairs are negative, and come after the other positions.
    exit when case when (item < 0) = (low < 0) then item < low else low < 0 end;
    if item between low and high then return next item; end if;
  end loop;
end $$;

-- The part of index_positions_before that is in segments. A key has two lists in each: the positions of the kind, and the
-- pairs. One index probe finds the key's last page, which usually has both, and each further page takes another. Each step
-- depends on the one before, so the rows come newest first, and a limit ends the search.
create or replace function segment_positions(key bytea, kind integer, before_height bigint, before_slot integer, most bigint)
  returns table (height bigint, slot integer) language sql stable begin atomic
  select f.height, f.slot
  from (
    select s.id, substr(key || '\\x000000000000000000000000000000000000000000000000'::bytea, 1, 24) as padded, s.first_height,
      least(before_height, s.last_height + 1) as end_height,
      case when before_height > s.last_height then 0 else least(greatest(before_slot, 0), 16777216) end as end_slot
    from ${READY_SEGMENTS} s where s.first_height <= before_height offset 0) s
  ${LAST_PAGE}
  cross join lateral (
    select ${ITEM_POSITION}
    from (values
      ((kind::bigint << 62) + (s.first_height << 24), (kind::bigint << 62) + (s.end_height << 24) + s.end_slot - 1),
      (case when length(key) = 21 then (3::bigint << 62) + (least(s.first_height, 8589934592) << 29) end,
        least(0, (3::bigint << 62) + (least(s.end_height, 8589934592) << 29) + (least(s.end_slot, 16384) << 15)) - 1)) list (low, high)
    cross join lateral (
      with recursive walk (first, data) as (
        select top.first, top.data where top.first <= s.padded || int8send(list.high)
        union all
        (select p.first, p.data from index_page p where top.first > s.padded || int8send(list.high)
          and p.segment = s.id and p.first <= s.padded || int8send(list.high) order by p.first desc limit 1)
        union all
        select n.first, n.data from walk w cross join lateral (
          select p.first, p.data from index_page p where p.segment = s.id and p.first < w.first
          order by p.first desc limit 1) n
        where w.first > s.padded || int8send(list.low))
      select item from walk w cross join lateral page_positions(w.data, key, list.low, list.high) item limit most) e
    where list.low <= list.high order by 1 desc, 2 desc limit most) f;
end;

-- The numbers of the tags that equal one. Each search copies only a window, so many matches do not take quadratic time.
create or replace function tag_numbers(tags bytea, tag bytea) returns setof integer language plpgsql immutable strict parallel safe rows 1 as $$
declare
  width integer := length(tag);
  number integer := 0;
  hit integer;
begin
  while number * width < length(tags) loop
    hit := position(tag in substr(tags, number * width + 1, 1024 * width)) - 1;
    if hit % width = 0 then return next number + hit / width; end if;
    number := number + case when hit < 0 then 1024 else hit / width + 1 end;
  end loop;
end $$;

-- The transactions (kind 0) or the balance (kind 1) of the address with a number in a tail row.
create or replace function tail_slots(data bytea, transactions integer, addresses integer, balances integer, number integer, kind integer)
  returns setof integer language plpgsql immutable strict parallel safe rows 1 as $$
declare
  bytes bytea;
  first integer;
begin
  if kind = 1 then
    if number < balances then return next number; end if;
    return;
  end if;
  bytes := substr(data, 6 * transactions + 24 * addresses - 20 * balances + 3 * number + 1, 6);
  first := ${numberAt('0')};
  bytes := substr(data, 6 * transactions + 27 * addresses - 20 * balances + 3 * first + 4, 3 * (${numberAt('3')} - first));
  for n in reverse length(bytes) - 3 .. 0 by 3 loop
    return next ${numberAt('n')};
  end loop;
end $$;

-- The part of index_positions_before that is in the tail. The lower bound skips the deleted rows that a long transaction holds back.
create or replace function tail_positions(key bytea, kind integer, before_height bigint, before_slot integer)
  returns table (height bigint, slot integer) language sql stable begin atomic
  select t.height, f.slot
  from (
    select * from index_tail t
    where t.height <= before_height and t.height > (select coalesce(max(s.last_height), 0) from index_segment s where s.state = 'ready')
    order by t.height desc offset 0) t
  cross join lateral (
    select n as slot from tag_numbers(substr(t.data, 1, 6 * t.transactions), substr(key, 2)) n
    where length(key) = 7 and get_byte(key, 0) = 0
    union all
    select tail_slots(t.data, t.transactions, t.addresses, t.balances, n, kind)
    from tag_numbers(substr(t.data, 6 * t.transactions + 1, 4 * t.addresses), substr(sha256(t.block || substr(key, 2)), 1, 4)) n
    where length(key) = 21 and substr(key, 2) = case
      when n >= t.balances then substr(t.data, 6 * t.transactions + 4 * t.addresses + 20 * (n - t.balances) + 1, 20)
      else (select substr(p.data, n % 1024 * (length(p.data) / p.items) + 1, 20) from committed_page p
        where p.height = t.height and p.kind = 1 and p.page = n / 1024) end
    order by 1 desc offset 0) f
  where t.height < before_height or f.slot < before_slot;
end;

-- The latest transactions (kind 0) or balances (kind 1) of a key before a position, newest first. For balances, the position is
-- the start or the end of a block.
create or replace function index_positions_before(key bytea, kind integer, before_height bigint, before_slot integer, most bigint)
  returns table (height bigint, slot integer) language sql stable begin atomic
  select * from tail_positions(key, kind, before_height, before_slot)
  union all
  select * from segment_positions(key, kind, before_height, before_slot, most)
  limit most;
end;

create or replace function index_positions(key bytea, kind integer, up_to bigint, most bigint) returns table (height bigint, slot integer)
  language sql stable begin atomic
  select * from index_positions_before(key, kind, up_to, 16777216, most);
end;
`;
