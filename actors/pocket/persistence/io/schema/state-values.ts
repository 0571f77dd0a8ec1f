/** A recursive query `walk` for every key that a trie has had, with one index probe each. Its last row is null. */
export const walkKeys = (tree: string): string => `walk (key) as (
    select (select s.key from state_value s where s.tree = ${tree} order by s.key limit 1)
    union all
    select (select s.key from state_value s where s.tree = ${tree} and s.key > w.key order by s.key limit 1)
    from walk w where w.key is not null)`;

/** Reads table `state_value`, which holds the tries that have no table of their own. */
export const STATE_VALUES = `
create or replace function values_at(wanted text, at bigint) returns table (key bytea, value bytea, facts json, height bigint)
  language sql stable begin atomic
  select distinct on (s.key) s.key, s.value, s.facts, s.height from state_value s
  where s.tree = wanted and s.gone_height > at and s.height <= at order by s.key, s.height desc;
end;

-- One value of state_value at a height.
create or replace function value_at(wanted text, wanted_key bytea, at bigint)
  returns table (key bytea, value bytea, facts json, height bigint) language sql stable begin atomic
  select l.key, l.value, l.facts, l.height from (
    select * from state_value s where s.tree = wanted and s.key = wanted_key and s.height <= at
    order by s.height desc limit 1) l
  where l.gone_height > at;
end;

-- Like values_at, for values that do not expire: two index probes per key, however often its value has changed.
create or replace function lasting_values_at(wanted text, at bigint)
  returns table (key bytea, value bytea, facts json, height bigint) language sql stable begin atomic
  with recursive ${walkKeys('wanted')}
  select v.* from walk w cross join lateral value_at(wanted, w.key, at) v;
end;
`;
