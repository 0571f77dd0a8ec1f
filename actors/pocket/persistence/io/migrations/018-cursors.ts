import type { Migration } from './migration.ts';

/** Continues the history of an address at any position, also within a block, without reading the later entries. */
export const cursors: Migration = {
  version: 18,
  name: 'cursors',
  sql: `
-- As index_positions, with a limit that includes the slot. An entry is kind << 62 | height << 24 | slot.
create function index_positions_before(key bytea, kind integer, before_height bigint, before_slot integer, most bigint)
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

create function latest_before(address text, before_height bigint, before_index integer, most bigint)
  returns table (height bigint, index integer) language sql stable begin atomic
  select * from index_positions_before('\\x01'::bytea || decode(address, 'hex'), 0, before_height, before_index, most)
  where require_block(before_height);
end;
`,
};
