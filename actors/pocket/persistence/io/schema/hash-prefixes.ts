import { COUNT_BYTES, HASH_KEY_BYTES, HASH_PREFIX_BYTES, HEAD_BYTES } from '../../core/history/layout.ts';
import { ANY_HEIGHT, READY_SEGMENTS } from './fragments.ts';
import { FENCE, keyCount } from './layout.ts';

/** The start of a hash that the explorer shows. Four billion transactions have one with each, on average. */
const PREFIX_BYTES = 4;

const PREFIX = `substr(decode(prefix, 'hex'), 1, ${PREFIX_BYTES})`;
const KEY_PREFIX = `('\\x00'::bytea || ${PREFIX})`;

/** Finds transactions and blocks by the start of their hash. */
export const HASH_PREFIXES = `
-- The keys of the index that begin with a prefix. In a segment they begin in the last page before it.
create or replace function hash_keys(prefix text) returns setof bytea language sql stable security definer rows 1 set jit = off begin atomic
  select k.key from ${READY_SEGMENTS} s
  cross join lateral (
    (select p.data from index_page p where p.segment = s.id and p.first < ${KEY_PREFIX} order by p.first desc limit 1)
    union all
    select p.data from index_page p
    where p.segment = s.id and p.first >= ${KEY_PREFIX} and p.first < ${KEY_PREFIX} || '\\xffffff'::bytea) p
  cross join lateral (select p.data || ''::bytea as data ${FENCE}) d
  cross join lateral (
    select substr(d.data, ${HEAD_BYTES + 1} + i * ${HASH_KEY_BYTES + COUNT_BYTES}, ${HASH_KEY_BYTES}) as key
    from generate_series(0, ${keyCount('d.data')} - 1) i where get_byte(d.data, 0) = ${HASH_KEY_BYTES}) k
  where substr(k.key, 1, ${PREFIX_BYTES + 1}) = ${KEY_PREFIX}
  union
  select '\\x00'::bytea || substr(t.data, i * ${HASH_PREFIX_BYTES} + 1, ${HASH_PREFIX_BYTES})
  from (
    select substr(data, 1, ${HASH_PREFIX_BYTES} * transactions) as data, transactions from index_tail
    where height > (select coalesce(max(s.last_height), 0) from index_segment s where s.state = 'ready') ${FENCE}) t
  cross join lateral generate_series(0, case when position(${PREFIX} in t.data) > 0 then t.transactions - 1 else -1 end) i
  where substr(t.data, i * ${HASH_PREFIX_BYTES} + 1, ${PREFIX_BYTES}) = ${PREFIX};
end;

create or replace function hashes_like(prefix text, suffix text) returns table (kind text, hash text, height bigint)
  language sql stable begin atomic
  select * from (
    select 'transaction' as kind, t.hash, t.height from hash_keys(left(prefix, ${2 * PREFIX_BYTES})) key
    cross join lateral index_positions(key, 0, ${ANY_HEIGHT}, null) l
    cross join lateral (select * from transaction_at(l.height, l.slot) ${FENCE}) t
    union all
    select 'block', encode(b.hash, 'hex'), b.height from block b
    where b.hash >= decode(left(prefix, ${2 * PREFIX_BYTES}), 'hex')
      and b.hash <= decode(rpad(left(prefix, ${2 * PREFIX_BYTES}), 64, 'f'), 'hex')) found
  where length(prefix) >= ${2 * PREFIX_BYTES} and starts_with(found.hash, lower(prefix)) and right(found.hash, length(suffix)) = lower(suffix);
end;
`;
