import { ADDRESS_BYTES } from '#chain/encoding/address.ts';
import {
  ADDRESS_KEY_BYTES,
  BALANCE_KIND,
  COUNT_BYTES,
  HASH_KEY,
  HASH_KEY_BYTES,
  HASH_PREFIX_BYTES,
  HEAD_BYTES,
  NUMBER_BYTES,
  POSITION_AT,
  POSITION_BYTES,
  SLOTS,
  TAG_BYTES,
} from '../../core/history/layout.ts';
import { READY_SEGMENTS } from './fragments.ts';
import {
  balanceOffset,
  balancePage,
  clampedSlot,
  FENCE,
  ITEM_POSITION,
  keyCount,
  pairPosition,
  singlePosition,
  zeroBytes,
} from './layout.ts';

/** The number of 3 bytes at an offset of `bytes`. PL/pgSQL would look for `integer_at` in the caller's search path. */
const numberAt = (offset: string | number): string =>
  `(get_byte(bytes, ${offset}) << 16) + (get_byte(bytes, ${offset} + 1) << 8) + get_byte(bytes, ${offset} + 2)`;

/** The offset of a part of a tail row, given the bytes that the earlier parts have for an address without a balance. */
const tailOffset = (addressBytes: number): string =>
  `${HASH_PREFIX_BYTES} * transactions + ${addressBytes} * addresses - ${ADDRESS_BYTES} * balances`;
const STARTS_AT = tailOffset(TAG_BYTES + ADDRESS_BYTES);
/** The number of all slots, which the slots follow. */
const TOTAL_AT = tailOffset(TAG_BYTES + ADDRESS_BYTES + NUMBER_BYTES);

/** The lengths of the first two parts of the tail row `t`. */
const PREFIXES_LENGTH = `${HASH_PREFIX_BYTES} * t.transactions`;
const TAGS_LENGTH = `${TAG_BYTES} * t.addresses`;

/** Joins segment `s` with the key's last page, `top`. A segment without the key drops out after this one probe. */
export const LAST_PAGE = `cross join lateral (
    select * from (
      select p.first, p.data from index_page p where p.segment = s.id and p.first <= s.padded || int8send(-1)
      order by p.first desc limit 1) p
    where position(substr(key, 2) in p.data) > 0 ${FENCE}) top`;

/** Finds hashes and addresses in the index. The layouts of keys, positions, pages and tail rows are in `core/history`. */
export const LOOKUPS = `
-- The positions of a key in an index page, from high down to low.
create or replace function page_positions(data bytea, key bytea, low bigint, high bigint) returns setof bigint
  language plpgsql immutable parallel safe rows 2 as $$
declare
  width integer := get_byte(data, 0);
  step integer := width + ${COUNT_BYTES};
  keys integer := ${keyCount('data')};
  below integer := 0;
  above integer := keys;
  start integer;
  item bigint;
begin
  while below < above loop
    start := (below + above) / 2;
    if substr(data, ${HEAD_BYTES + 1} + start * step, width) < key then below := start + 1; else above := start; end if;
  end loop;
  start := ${HEAD_BYTES} + below * step;
  if below = keys or substr(data, start + 1, width) <> key then return; end if;
  for n in reverse get_byte(data, start + width) * 256 + get_byte(data, start + width + 1) - 1
    .. case when below = 0 then 0 else get_byte(data, start - 2) * 256 + get_byte(data, start - 1) end
  loop
    item := ('x' || encode(substr(data, ${HEAD_BYTES + 1} + keys * step + ${POSITION_BYTES} * n, ${POSITION_BYTES}), 'hex'))::bit(64)::bigint;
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
    select s.id, substr(key || ${zeroBytes(POSITION_AT)}, 1, ${POSITION_AT}) as padded, s.first_height,
      least(before_height, s.last_height + 1) as end_height,
      case when before_height > s.last_height then 0 else ${clampedSlot('before_slot')} end as end_slot
    from ${READY_SEGMENTS} s where s.first_height <= before_height ${FENCE}) s
  ${LAST_PAGE}
  cross join lateral (
    select ${ITEM_POSITION}
    from (values
      (${singlePosition('s.first_height')}, ${singlePosition('s.end_height', 's.end_slot')} - 1),
      (case when length(key) = ${ADDRESS_KEY_BYTES} then ${pairPosition('s.first_height')} end,
        least(0, ${pairPosition('s.end_height', 's.end_slot')}) - 1)) list (low, high)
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
  if kind = ${BALANCE_KIND} then
    if number < balances then return next number; end if;
    return;
  end if;
  bytes := substr(data, ${STARTS_AT} + ${NUMBER_BYTES} * number + 1, ${2 * NUMBER_BYTES});
  first := ${numberAt(0)};
  bytes := substr(data, ${TOTAL_AT} + ${NUMBER_BYTES} * first + ${NUMBER_BYTES + 1}, ${NUMBER_BYTES} * (${numberAt(NUMBER_BYTES)} - first));
  for n in reverse length(bytes) - ${NUMBER_BYTES} .. 0 by ${NUMBER_BYTES} loop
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
    order by t.height desc ${FENCE}) t
  cross join lateral (
    select n as slot from tag_numbers(substr(t.data, 1, ${PREFIXES_LENGTH}), substr(key, 2)) n
    where length(key) = ${HASH_KEY_BYTES} and get_byte(key, 0) = ${HASH_KEY}
    union all
    select tail_slots(t.data, t.transactions, t.addresses, t.balances, n, kind)
    from tag_numbers(substr(t.data, ${PREFIXES_LENGTH} + 1, ${TAGS_LENGTH}), substr(sha256(t.block || substr(key, 2)), 1, ${TAG_BYTES})) n
    where length(key) = ${ADDRESS_KEY_BYTES} and substr(key, 2) = case
      when n >= t.balances then substr(t.data, ${PREFIXES_LENGTH} + ${TAGS_LENGTH} + ${ADDRESS_BYTES} * (n - t.balances) + 1, ${ADDRESS_BYTES})
      else (select substr(p.data, ${balanceOffset('n')} + 1, ${ADDRESS_BYTES}) from committed_page p
        where p.height = t.height and p.kind = 1 and p.page = ${balancePage('n')}) end
    order by 1 desc ${FENCE}) f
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
  select * from index_positions_before(key, kind, up_to, ${SLOTS}, most);
end;
`;
