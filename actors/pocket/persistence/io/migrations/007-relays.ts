import type { Migration } from './migration.ts';

/** Adds applications, servicers, sessions and claims. */
export const relays: Migration = {
  version: 7,
  name: 'relays',
  sql: `
alter table actor
  -- JSON: what the actor was in the last sessions.
  add column terms text not null default '[]',
  -- Hex addresses that may sign relays for an application.
  add column gateways text[] not null default '{}';

-- Values of the state tries that have no table of their own. Rows are only inserted: each tells when its value is gone.
create table state_value (
  tree text not null,
  key bytea not null,
  height bigint not null,
  -- The canonical bytes that the trie holds, and what they say.
  value bytea not null,
  facts json not null,
  -- The block that takes it out of the state.
  gone_height bigint not null,
  primary key (tree, key, height)
);
create index state_value_gone on state_value (tree, gone_height);

drop view v_actors;
drop function actors_at(bigint);

create function actors_at(at bigint) returns table (actor_type text, address text, public_key text,
  chains text[], service_url text, staked_amount numeric, paused_height bigint, unstaking_height bigint,
  output_address text, height bigint, missed_blocks bigint, punished_height bigint, gateways text[])
  language sql stable begin atomic
  select (array['application', 'servicer', 'fisherman', 'validator'])[l.actor_type], encode(l.address, 'hex'),
    encode(l.public_key, 'hex'), l.chains, l.service_url, l.staked_amount, l.paused_height, l.unstaking_height,
    encode(l.output_address, 'hex'), l.height, l.missed_blocks, l.punished_height, l.gateways
  from actor_key k cross join lateral (
    select * from actor a where a.actor_type = k.actor_type and a.address = k.address and a.height <= at
    order by a.height desc limit 1) l
  where not l.removed;
end;

create view v_actors as select * from actors_at(9223372036854775807);

create function values_at(wanted text, at bigint) returns table (key bytea, value bytea, facts json, height bigint)
  language sql stable begin atomic
  select distinct on (s.key) s.key, s.value, s.facts, s.height from state_value s
  where s.tree = wanted and s.gone_height > at and s.height <= at order by s.key, s.height desc;
end;

-- Sessions whose claims are not all settled.
create function sessions_at(at bigint) returns table (session_height bigint, number bigint, blocks bigint, seed text,
  proof_seed text)
  language sql stable begin atomic
  select (facts->>'session_height')::bigint, (facts->>'session_number')::bigint, (facts->>'num_session_blocks')::bigint,
    facts->>'seed', facts->>'proof_seed'
  from values_at('session', at);
end;

-- Claims that are not settled.
create function claims_at(at bigint) returns table (servicer text, application text, service text, session_height bigint,
  root text, amount numeric, proved boolean, settle_height bigint, height bigint)
  language sql stable begin atomic
  select facts->>'servicer', facts->>'application', facts->>'service', (facts->>'session_height')::bigint, facts->>'root',
    (facts->>'amount')::numeric, (facts->>'proved')::boolean, (facts->>'settle_height')::bigint, height
  from values_at('claim', at);
end;

create view v_sessions as select * from sessions_at((select max(height) from block));
create view v_claims as select * from claims_at((select max(height) from block));
`,
};
