import { TIP } from './fragments.ts';

const texts = (json: string): string => `array(select json_array_elements_text(${json}))`;

/** The rows of `v_groups` for a relation of values. */
const groupsIn = (values: string): string => `
  select v.facts->>'address' as address, ${texts(`v.facts->'members'`)} as members, (v.facts->>'threshold')::integer as threshold,
    (v.facts->>'delay_blocks')::bigint as delay_blocks, (v.facts->>'voting_blocks')::bigint as voting_blocks,
    (v.facts->>'last_proposal')::bigint as last_proposal, ${texts(`v.facts->'stored_proposals'`)}::bigint[] as stored_proposals,
    v.height
  from ${values} v`;

/** The open proposals of some groups. A group lists its own, so closed ones are never read. */
const proposalsIn = (groups: string, at: string): string => `
  select p.facts->>'group' as group_address, (p.facts->>'id')::bigint as id, p.facts->>'proposer' as proposer,
    p.facts->>'message_type' as message_type, decode(p.facts->>'message_bytes', 'hex') as message_bytes,
    ${texts(`p.facts->'approvals'`)} as approvals, (p.facts->>'executable_height')::bigint as executable_height,
    (p.facts->>'last_height')::bigint as last_height, p.height
  from ${groups} g cross join lateral json_array_elements_text(g.facts->'stored_proposals') n (id)
  cross join lateral value_at('proposal', g.key || int8send(n.id::bigint), ${at}) p
  where (p.facts->>'last_height')::bigint > ${at}`;

const allGroups = (at: string): string => `lasting_values_at('group', ${at})`;

const oneGroup = (address: string): string => `value_at('group', decode(${address}, 'hex'), at)`;

/** Group accounts. Their values are in `state_value`, and their history is in the receipts. */
export const GROUPS = `
create or replace view v_groups as ${groupsIn(allGroups(TIP))};

create or replace function groups_at(at bigint) returns setof v_groups language sql stable begin atomic
  ${groupsIn(allGroups('at'))} where require_state(at);
end;

create or replace function group_at(wanted_address text, at bigint) returns setof v_groups language sql stable begin atomic
  ${groupsIn(oneGroup('wanted_address'))} where require_state(at);
end;

-- The addresses that follow one, with one index probe each.
create or replace function group_addresses(after text, most integer) returns table (address text) language sql stable begin atomic
  with recursive walk (n, key) as (
    select 0, decode(after, 'hex')
    union all
    select w.n + 1, (select s.key from state_value s where s.tree = 'group' and s.key > w.key order by s.key limit 1)
    from walk w where w.key is not null and w.n < most)
  select encode(key, 'hex') from walk where n > 0 and key is not null;
end;

create or replace view v_proposals as ${proposalsIn(allGroups(TIP), TIP)};

create or replace function proposals_of(wanted_address text, at bigint) returns setof v_proposals language sql stable begin atomic
  ${proposalsIn(oneGroup('wanted_address'), 'at')} and require_state(at);
end;

create or replace function proposal_events(wanted_address text)
  returns table (height bigint, index integer, hash text, member text, proposal bigint, event text)
  language sql stable begin atomic
  select t.height, t.index, t.hash, t.signer, split_part(e.id, '-', 2)::bigint, split_part(e.id, '-', 1)
  from transactions_of(wanted_address) t
  cross join lateral unnest(created_ids(t.height, t.index)) with ordinality e (id, n)
  where t.recipient = lower(wanted_address) and e.id ~ '^(proposal|approval|revocation|execution|cancellation|expiry)-[0-9]+$'
  order by t.height, t.index, e.n;
end;
`;
