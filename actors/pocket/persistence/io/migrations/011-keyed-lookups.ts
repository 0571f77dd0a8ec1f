import type { Migration } from './migration.ts';

const ACTOR_TYPES = `array['application', 'servicer', 'fisherman', 'validator']`;
const ACTOR_TYPE = `array_position(${ACTOR_TYPES}, kind)::smallint`;

/** The columns of `v_actors`, from the `actor` row `l`. */
const ACTOR_COLUMNS = `kind, encode(l.address, 'hex'), encode(l.public_key, 'hex'), l.chains, l.service_url, l.staked_amount,
    l.paused_height, l.unstaking_height, encode(l.output_address, 'hex'), l.height, l.missed_blocks, l.punished_height,
    l.gateways`;

/** The first address of a type that meets the condition, in the order that `descending` asks for. */
const firstAddress = (down: string, up: string) => `case when descending
      then (select a.address from actor a where a.actor_type = wanted ${down} order by a.address desc limit 1)
      else (select a.address from actor a where a.actor_type = wanted ${up} order by a.address limit 1) end`;

/**
 * The claims that are open at a height. Unlike `distinct on`, the test for a later row lets the planner push filters
 * and sort orders down to an index. The upper bound on `gone_height` excludes nothing: it makes the planner expect a
 * narrow range whatever the statistics say, and they are always out of date at this end of the table.
 */
const openClaims = (at: string) => `
  select s.facts->>'servicer' as servicer, s.facts->>'application' as application, s.facts->>'service' as service,
    (s.facts->>'session_height')::bigint as session_height, s.facts->>'root' as root, (s.facts->>'amount')::numeric as amount,
    (s.facts->>'proved')::boolean as proved, s.gone_height as settle_height, s.height
  from state_value s
  where s.tree = 'claim' and s.gone_height > ${at} and s.gone_height <= (select 9223372036854775807) and s.height <= ${at}
    and (select true from state_value n
      where n.tree = 'claim' and n.key = s.key and n.height > s.height and n.height <= ${at} limit 1) is null`;

/** Looks up one actor, the actors of one type, and the claims of one servicer or application by key. */
export const keyedLookups: Migration = {
  version: 11,
  name: 'keyed-lookups',
  sql: `
create index claim_servicer on state_value ((facts->>'servicer'), gone_height) where tree = 'claim';
create index claim_application on state_value ((facts->>'application'), gone_height) where tree = 'claim';

create or replace function claims_at(at bigint) returns table (servicer text, application text, service text,
  session_height bigint, root text, amount numeric, proved boolean, settle_height bigint, height bigint)
  language sql stable begin atomic ${openClaims('at')};
end;

-- Not through claims_at: a function with a subquery as its argument is not inlined.
create or replace view v_claims as ${openClaims('(select max(b.height) from block b)')};

create function claim_count(at bigint) returns bigint language sql stable begin atomic
  select count(distinct s.key) from state_value s
  where s.tree = 'claim' and s.gone_height > at and s.gone_height <= (select 9223372036854775807) and s.height <= at;
end;

create function actor_at(kind text, actor_address text, at bigint) returns setof v_actors language sql stable begin atomic
  select ${ACTOR_COLUMNS}
  from (
    select * from actor a where a.actor_type = ${ACTOR_TYPE} and a.address = decode(actor_address, 'hex') and a.height <= at
    order by a.height desc limit 1) l
  where not l.removed;
end;

-- Every address that was ever staked as one type, in order: one index probe each, and only for the rows that the caller reads.
create function actor_addresses(wanted smallint, descending boolean) returns table (address bytea)
  language sql stable begin atomic
  with recursive walk (address) as (
    select ${firstAddress('', '')}
    union all
    select ${firstAddress('and a.address < w.address', 'and a.address > w.address')}
    from walk w where w.address is not null)
  select w.address from walk w where w.address is not null;
end;

create function actors_of(kind text, at bigint, descending boolean default false) returns setof v_actors
  language sql stable begin atomic
  select ${ACTOR_COLUMNS}
  from actor_addresses(${ACTOR_TYPE}, descending) k cross join lateral (
    select * from actor a where a.actor_type = ${ACTOR_TYPE} and a.address = k.address and a.height <= at
    order by a.height desc limit 1) l
  where not l.removed;
end;

-- Walking the primary key backwards finds the latest row of the next address in one probe.
create function actor_count(kind text, at bigint) returns bigint language sql stable begin atomic
  with recursive latest (address, removed) as (
    (select a.address, a.removed from actor a where a.actor_type = ${ACTOR_TYPE} and a.height <= at
      order by a.address desc, a.height desc limit 1)
    union all
    select n.address, n.removed from latest l cross join lateral (
      select a.address, a.removed from actor a where a.actor_type = ${ACTOR_TYPE} and a.address < l.address and a.height <= at
      order by a.address desc, a.height desc limit 1) n)
  select count(*) from latest where not removed;
end;
`,
};
