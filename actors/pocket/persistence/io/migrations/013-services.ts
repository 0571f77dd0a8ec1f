import type { Migration } from './migration.ts';

const ACTOR_TYPES = `array['application', 'servicer', 'fisherman', 'validator', 'gateway']`;
const ACTOR_TYPE = `array_position(${ACTOR_TYPES}, kind)::smallint`;
const TIP = '(select max(b.height) from block b)';

/** The columns of `v_actors`, from the `actor` row `l`. */
const ACTOR_COLUMNS = `(${ACTOR_TYPES})[l.actor_type] as actor_type, encode(l.address, 'hex') as address,
    encode(l.public_key, 'hex') as public_key, l.chains, l.service_url, l.staked_amount::numeric as staked_amount,
    l.paused_height, l.unstaking_height, encode(l.output_address, 'hex') as output_address, l.height, l.missed_blocks,
    l.punished_height, l.gateways, l.geo_zone, l.revenue_shares::json as revenue_shares`;

const allActors = (at: string) => `
  select ${ACTOR_COLUMNS}
  from actor_key k cross join lateral (
    select * from actor a where a.actor_type = k.actor_type and a.address = k.address and a.height <= ${at}
    order by a.height desc limit 1) l
  where not l.removed`;

/** The reports that are open at a height, in the form of the open claims in migration 11. */
const openReports = (at: string) => `
  select s.facts->>'fisherman' as fisherman, s.facts->>'servicer' as servicer, s.facts->>'application' as application,
    s.facts->>'service' as service, (s.facts->>'session_height')::bigint as session_height,
    (s.facts->>'samples')::integer as samples, (s.facts->>'answered')::integer as answered,
    (s.facts->>'correct')::integer as correct, (s.facts->>'latency_p50_ms')::bigint as latency_p50_ms,
    (s.facts->>'latency_p90_ms')::bigint as latency_p90_ms, s.facts->>'root' as root,
    (s.facts->>'proved')::boolean as proved, s.gone_height as settle_height, s.height
  from state_value s
  where s.tree = 'report' and s.gone_height > ${at} and s.gone_height <= (select 9223372036854775807) and s.height <= ${at}
    and (select true from state_value n
      where n.tree = 'report' and n.key = s.key and n.height > s.height and n.height <= ${at} limit 1) is null`;

/** The columns of `v_services`, from the value `v`. */
const SERVICE_COLUMNS = `v.facts->>'id' as id, v.facts->>'name' as name, v.facts->>'owner' as owner,
    (v.facts->>'compute_units')::integer as compute_units, v.facts->'methods' as methods, v.facts->>'target' as target,
    (v.facts->>'probability')::double precision as probability, (v.facts->>'average_relays')::numeric as average_relays,
    (v.facts->>'paid')::numeric as paid, v.facts->'terms' as terms, v.height`;

/** The rows of `v_report_cards` for a relation of values. */
const cardsIn = (values: string) => `
  select v.facts->>'servicer' as servicer, c.*, v.height
  from ${values} v cross join lateral json_to_recordset(v.facts->'cards')
    c (service text, reports integer, samples integer, correct integer, score_ppm integer, pay_ppm integer)`;

/** Adds services, staked gateways, geo zones, revenue shares, reports and report cards. */
export const services: Migration = {
  version: 13,
  name: 'services',
  sql: `
alter table actor
  add column geo_zone text not null default '',
  -- JSON: [{address, basis_points}].
  add column revenue_shares text not null default '[]';

-- Replacing the view keeps its grants and whatever depends on it.
create or replace view v_actors as ${allActors('9223372036854775807')};

drop function actors_at(bigint);
create function actors_at(at bigint) returns setof v_actors language sql stable begin atomic ${allActors('at')};
end;

create or replace function actor_at(kind text, actor_address text, at bigint) returns setof v_actors
  language sql stable begin atomic
  select ${ACTOR_COLUMNS}
  from (
    select * from actor a where a.actor_type = ${ACTOR_TYPE} and a.address = decode(actor_address, 'hex') and a.height <= at
    order by a.height desc limit 1) l
  where not l.removed;
end;

create or replace function actors_of(kind text, at bigint, descending boolean default false) returns setof v_actors
  language sql stable begin atomic
  select ${ACTOR_COLUMNS}
  from actor_addresses(${ACTOR_TYPE}, descending) k cross join lateral (
    select * from actor a where a.actor_type = ${ACTOR_TYPE} and a.address = k.address and a.height <= at
    order by a.height desc limit 1) l
  where not l.removed;
end;

create or replace function actor_count(kind text, at bigint) returns bigint language sql stable begin atomic
  with recursive latest (address, removed) as (
    (select a.address, a.removed from actor a where a.actor_type = ${ACTOR_TYPE} and a.height <= at
      order by a.address desc, a.height desc limit 1)
    union all
    select n.address, n.removed from latest l cross join lateral (
      select a.address, a.removed from actor a where a.actor_type = ${ACTOR_TYPE} and a.address < l.address and a.height <= at
      order by a.address desc, a.height desc limit 1) n)
  select count(*) from latest where not removed;
end;

-- One value of state_value at a height.
create function value_at(wanted text, wanted_key bytea, at bigint)
  returns table (key bytea, value bytea, facts json, height bigint) language sql stable begin atomic
  select l.key, l.value, l.facts, l.height from (
    select * from state_value s where s.tree = wanted and s.key = wanted_key and s.height <= at
    order by s.height desc limit 1) l
  where l.gone_height > at;
end;

-- Like values_at, for values that do not expire: two index probes per key, however often its value has changed.
create function lasting_values_at(wanted text, at bigint)
  returns table (key bytea, value bytea, facts json, height bigint) language sql stable begin atomic
  with recursive walk (key) as (
    select (select s.key from state_value s where s.tree = wanted order by s.key limit 1)
    union all
    select (select s.key from state_value s where s.tree = wanted and s.key > w.key order by s.key limit 1)
    from walk w where w.key is not null)
  select v.* from walk w cross join lateral value_at(wanted, w.key, at) v;
end;

create view v_services as select ${SERVICE_COLUMNS} from lasting_values_at('service', ${TIP}) v;

create function services_at(at bigint) returns setof v_services language sql stable begin atomic
  select ${SERVICE_COLUMNS} from lasting_values_at('service', at) v;
end;

-- The key of a service is a SHA3 hash, which PostgreSQL cannot compute.
create index service_id on state_value ((facts->>'id')) where tree = 'service';

create function service_at(service_id text, at bigint) returns setof v_services language sql stable begin atomic
  select ${SERVICE_COLUMNS}
  from (select s.key from state_value s where s.tree = 'service' and s.facts->>'id' >= service_id
    order by s.facts->>'id' limit 1) k cross join lateral value_at('service', k.key, at) v
  where v.facts->>'id' = service_id;
end;

-- With other trees in the table, the planner would otherwise list claims through a smaller index that gives no order.
create index claim_gone on state_value (gone_height) where tree = 'claim';

create index report_fisherman on state_value ((facts->>'fisherman'), gone_height) where tree = 'report';
create index report_servicer on state_value ((facts->>'servicer'), gone_height) where tree = 'report';

create view v_reports as ${openReports(TIP)};

create function reports_at(at bigint) returns setof v_reports language sql stable begin atomic ${openReports('at')};
end;

create view v_report_cards as ${cardsIn(`lasting_values_at('card', ${TIP})`)};

create function report_cards_at(at bigint) returns setof v_report_cards language sql stable begin atomic
  ${cardsIn(`lasting_values_at('card', at)`)};
end;

create function report_cards_of(servicer_address text, at bigint) returns setof v_report_cards
  language sql stable begin atomic ${cardsIn(`value_at('card', decode(servicer_address, 'hex'), at)`)};
end;
`,
};
