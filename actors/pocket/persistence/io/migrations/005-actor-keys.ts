import type { Migration } from './migration.ts';

/**
 * Each occasional missed block adds two permanent rows. Scanning them all for each actor's latest row took a second per
 * week of blocks, for every page of validators and every change to the set.
 */
export const actorKeys: Migration = {
  version: 5,
  name: 'actor-keys',
  sql: `
-- Every actor that ever was staked, by one look into the index for each, however many rows it has.
create view actor_key as
  with recursive key (actor_type, address) as (
    (select actor_type, address from actor order by actor_type, address limit 1)
    union all
    select n.actor_type, n.address from key k cross join lateral (
      select a.actor_type, a.address from actor a where (a.actor_type, a.address) > (k.actor_type, k.address)
      order by a.actor_type, a.address limit 1) n)
  select actor_type, address from key;

create or replace function actors_at(at bigint) returns table (actor_type text, address text, public_key text,
  chains text[], service_url text, staked_amount numeric, paused_height bigint, unstaking_height bigint,
  output_address text, height bigint, missed_blocks bigint, punished_height bigint)
  language sql stable begin atomic
  select (array['application', 'servicer', 'fisherman', 'validator'])[l.actor_type], encode(l.address, 'hex'),
    encode(l.public_key, 'hex'), l.chains, l.service_url, l.staked_amount, l.paused_height, l.unstaking_height,
    encode(l.output_address, 'hex'), l.height, l.missed_blocks, l.punished_height
  from actor_key k cross join lateral (
    select * from actor a where a.actor_type = k.actor_type and a.address = k.address and a.height <= at
    order by a.height desc limit 1) l
  where not l.removed;
end;
`,
};
