import { ACTOR_TYPES, ANY_HEIGHT, unlessPruned } from './fragments.ts';

const ACTOR_TYPE = `array_position(${ACTOR_TYPES}, kind)::smallint`;

/** The columns of `v_actors`, from the `actor` row `l`. */
const ACTOR_COLUMNS = `(${ACTOR_TYPES})[l.actor_type] as actor_type, encode(l.address, 'hex') as address,
    encode(l.public_key, 'hex') as public_key, l.chains, l.service_url, l.staked_amount::numeric as staked_amount,
    l.paused_height, l.unstaking_height, encode(l.output_address, 'hex') as output_address, l.height, l.missed_blocks,
    l.punished_height, l.gateways, l.geo_zone, l.revenue_shares::json as revenue_shares`;

const allActors = (at: string): string => `
  select ${ACTOR_COLUMNS}
  from actor_key k cross join lateral (
    select * from actor a where a.actor_type = k.actor_type and a.address = k.address and a.height <= ${at}
    order by a.height desc limit 1) l
  where not l.removed`;

/** The first address of a type that meets the condition, in the order that `descending` asks for. */
const firstAddress = (down: string, up: string): string => `case when descending
      then (select a.address from actor a where a.actor_type = wanted ${down} order by a.address desc limit 1)
      else (select a.address from actor a where a.actor_type = wanted ${up} order by a.address limit 1) end`;

/** Staked actors. */
export const ACTORS = `
-- Every actor that was ever staked, with one index probe for each, however many rows it has.
create or replace view actor_key as
  with recursive key (actor_type, address) as (
    (select actor_type, address from actor order by actor_type, address limit 1)
    union all
    select n.actor_type, n.address from key k cross join lateral (
      select a.actor_type, a.address from actor a where (a.actor_type, a.address) > (k.actor_type, k.address)
      order by a.actor_type, a.address limit 1) n)
  select actor_type, address from key;

create or replace view v_actors as ${allActors(ANY_HEIGHT)};

create or replace function actors_at(at bigint) returns setof v_actors language sql stable begin atomic ${unlessPruned(allActors('at'))};
end;

create or replace function actor_at(kind text, actor_address text, at bigint) returns setof v_actors
  language sql stable begin atomic ${unlessPruned(`
  select ${ACTOR_COLUMNS}
  from (
    select * from actor a where a.actor_type = ${ACTOR_TYPE} and a.address = decode(actor_address, 'hex') and a.height <= at
    order by a.height desc limit 1) l
  where not l.removed`)};
end;

-- Every address that was ever staked as one type, in order: one index probe each, and only for the rows that the caller reads.
create or replace function actor_addresses(wanted smallint, descending boolean) returns table (address bytea)
  language sql stable begin atomic
  with recursive walk (address) as (
    select ${firstAddress('', '')}
    union all
    select ${firstAddress('and a.address < w.address', 'and a.address > w.address')}
    from walk w where w.address is not null)
  select w.address from walk w where w.address is not null;
end;

create or replace function actors_of(kind text, at bigint, descending boolean default false) returns setof v_actors
  language sql stable begin atomic ${unlessPruned(`
  select ${ACTOR_COLUMNS}
  from actor_addresses(${ACTOR_TYPE}, descending) k cross join lateral (
    select * from actor a where a.actor_type = ${ACTOR_TYPE} and a.address = k.address and a.height <= at
    order by a.height desc limit 1) l
  where not l.removed`)};
end;

-- Walking the primary key backwards finds the latest row of the next address in one probe.
create or replace function actor_count(kind text, at bigint) returns bigint language sql stable begin atomic ${unlessPruned(`
  with recursive latest (address, removed) as (
    (select a.address, a.removed from actor a where a.actor_type = ${ACTOR_TYPE} and a.height <= at
      order by a.address desc, a.height desc limit 1)
    union all
    select n.address, n.removed from latest l cross join lateral (
      select a.address, a.removed from actor a where a.actor_type = ${ACTOR_TYPE} and a.address < l.address and a.height <= at
      order by a.address desc, a.height desc limit 1) n)
  select count(*) from latest where not removed`)};
end;
`;
