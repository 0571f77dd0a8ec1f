import { ANY_HEIGHT, TIP, unlessPruned } from './fragments.ts';

/**
 * The claims that are open at a height. Unlike `distinct on`, the test for a later row lets the planner push filters
 * and sort orders down to an index. The upper bound on `gone_height` excludes nothing: it makes the planner expect a
 * narrow range whatever the statistics say, and they are always out of date at this end of the table.
 */
const openClaims = (at: string): string => `
  select s.facts->>'servicer' as servicer, s.facts->>'application' as application, s.facts->>'service' as service,
    (s.facts->>'session_height')::bigint as session_height, s.facts->>'root' as root, (s.facts->>'amount')::numeric as amount,
    (s.facts->>'proved')::boolean as proved, s.gone_height as settle_height, s.height
  from state_value s
  where s.tree = 'claim' and s.gone_height > ${at} and s.gone_height <= (select ${ANY_HEIGHT}) and s.height <= ${at}
    and (select true from state_value n
      where n.tree = 'claim' and n.key = s.key and n.height > s.height and n.height <= ${at} limit 1) is null`;

/** The reports that are open at a height, in the form of `openClaims`. */
const openReports = (at: string): string => `
  select s.facts->>'fisherman' as fisherman, s.facts->>'servicer' as servicer, s.facts->>'application' as application,
    s.facts->>'service' as service, (s.facts->>'session_height')::bigint as session_height,
    (s.facts->>'samples')::integer as samples, (s.facts->>'answered')::integer as answered,
    (s.facts->>'correct')::integer as correct, (s.facts->>'latency_p50_ms')::bigint as latency_p50_ms,
    (s.facts->>'latency_p90_ms')::bigint as latency_p90_ms, s.facts->>'root' as root,
    (s.facts->>'proved')::boolean as proved, s.gone_height as settle_height, s.height
  from state_value s
  where s.tree = 'report' and s.gone_height > ${at} and s.gone_height <= (select ${ANY_HEIGHT}) and s.height <= ${at}
    and (select true from state_value n
      where n.tree = 'report' and n.key = s.key and n.height > s.height and n.height <= ${at} limit 1) is null`;

/** The columns of `v_services`, from the value `v`. */
const SERVICE_COLUMNS = `v.facts->>'id' as id, v.facts->>'name' as name, v.facts->>'owner' as owner,
    (v.facts->>'compute_units')::integer as compute_units, v.facts->'methods' as methods, v.facts->>'target' as target,
    (v.facts->>'probability')::double precision as probability, (v.facts->>'average_relays')::numeric as average_relays,
    (v.facts->>'paid')::numeric as paid, v.facts->'terms' as terms, v.height`;

/** The rows of `v_report_cards` for a relation of values. */
const cardsIn = (values: string): string => `
  select v.facts->>'servicer' as servicer, c.*, v.height
  from ${values} v cross join lateral json_to_recordset(v.facts->'cards')
    c (service text, reports integer, samples integer, correct integer, score_ppm integer, pay_ppm integer)`;

/** Sessions, claims, services, reports and report cards. */
export const RELAYS = `
-- Sessions whose claims are not all settled.
create or replace function sessions_at(at bigint) returns table (session_height bigint, number bigint, blocks bigint, seed text,
  proof_seed text)
  language sql stable begin atomic ${unlessPruned(`
  select (facts->>'session_height')::bigint, (facts->>'session_number')::bigint, (facts->>'num_session_blocks')::bigint,
    facts->>'seed', facts->>'proof_seed'
  from values_at('session', at)`)};
end;

create or replace view v_sessions as select * from sessions_at((select max(height) from block));

-- Claims that are not settled.
create or replace function claims_at(at bigint) returns table (servicer text, application text, service text,
  session_height bigint, root text, amount numeric, proved boolean, settle_height bigint, height bigint)
  language sql stable begin atomic ${unlessPruned(openClaims('at'))};
end;

-- Not through claims_at: a function with a subquery as its argument is not inlined.
create or replace view v_claims as ${openClaims(TIP)};

create or replace function claim_count(at bigint) returns bigint language sql stable begin atomic ${unlessPruned(`
  select count(distinct s.key) from state_value s
  where s.tree = 'claim' and s.gone_height > at and s.gone_height <= (select ${ANY_HEIGHT}) and s.height <= at`)};
end;

create or replace view v_services as select ${SERVICE_COLUMNS} from lasting_values_at('service', ${TIP}) v;

create or replace function services_at(at bigint) returns setof v_services language sql stable begin atomic ${unlessPruned(`
  select ${SERVICE_COLUMNS} from lasting_values_at('service', at) v`)};
end;

create or replace function service_at(service_id text, at bigint) returns setof v_services language sql stable begin atomic ${unlessPruned(`
  select ${SERVICE_COLUMNS}
  from (select s.key from state_value s where s.tree = 'service' and s.facts->>'id' >= service_id
    order by s.facts->>'id' limit 1) k cross join lateral value_at('service', k.key, at) v
  where v.facts->>'id' = service_id`)};
end;

create or replace view v_reports as ${openReports(TIP)};

create or replace function reports_at(at bigint) returns setof v_reports language sql stable begin atomic ${unlessPruned(openReports('at'))};
end;

create or replace view v_report_cards as ${cardsIn(`lasting_values_at('card', ${TIP})`)};

create or replace function report_cards_at(at bigint) returns setof v_report_cards language sql stable begin atomic ${unlessPruned(cardsIn(`lasting_values_at('card', at)`))};
end;

create or replace function report_cards_of(servicer_address text, at bigint) returns setof v_report_cards
  language sql stable begin atomic ${unlessPruned(cardsIn(`value_at('card', decode(servicer_address, 'hex'), at)`))};
end;
`;
