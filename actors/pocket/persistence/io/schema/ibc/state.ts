import { DEFAULT_TOKEN } from '#chain/encoding/token-name.ts';
import { ANY_HEIGHT, genesisSetting } from '../fragments.ts';

/** The condition that a key has a prefix, as a range of the index. No key has a character above `~`. */
export const startsWith = (key: string, prefix: string): string =>
  `${key} >= ${prefix} and ${key} < ${prefix} || chr(127)`;

/** The latest row of one key, as a lateral subquery. */
export const latest = (tree: string, key: string, at = ANY_HEIGHT): string => `lateral (
    select v.height, v.value, v.facts from ibc_value v where v.tree = '${tree}' and v.key = ${key} and v.height <= ${at}
    order by v.height desc limit 1)`;

export const amountIn = (value: string): string => `convert_from(${value}, 'UTF8')::numeric`;

export const NATIVE_PATH = `'u' || lower(coalesce(${genesisSetting('token')}, '${DEFAULT_TOKEN}'))`;

/** The path of a denomination. Only the network's own token has no entry. */
const pathOf = (denom: string, at?: string): string =>
  `coalesce((select d.facts->>'path' from ${latest('token', `'denom/' || ${denom}`, at)} d), ${NATIVE_PATH}) collate "C"`;

/** The tries `ibc` and `token`. */
export const IBC = `
-- The trigger of table ibc_value that maintains table ibc_key.
create or replace function track_ibc_keys() returns trigger language plpgsql as $$
begin
  with touched as materialized (
    select k.tree, k.key, (select v.value is not null from ibc_value v where v.tree = k.tree and v.key = k.key
      order by v.height desc limit 1) as is_live
    from (select distinct tree, key from inserted) k),
  deleted as (
    delete from ibc_key where ctid = any (array(
      select (select k.ctid from ibc_key k where k.tree = t.tree and k.key = t.key) from touched t where not t.is_live)))
  insert into ibc_key select tree, key from touched where is_live on conflict do nothing;
  return null;
end $$;

create or replace view ibc_latest as
  select k.tree, k.key, l.height, l.value, l.facts
  from ibc_key k cross join lateral (
    select v.height, v.value, v.facts from ibc_value v where v.tree = k.tree and v.key = k.key
    order by v.height desc limit 1) l
  where l.value is not null;

create or replace view v_ibc_state as select tree, key, value, height from ibc_latest;

create or replace view v_ibc_clients as
  select c.client_id, c.chain_id,
    case when c.substitute is not null then 'replaced' when c.is_frozen then 'frozen'
      when c.expires_at_ms > (select b.timestamp_ms from block b order by b.height desc limit 1) then 'active'
      else 'expired' end as status,
    c.substitute, c.latest_revision, c.latest_height, c.trusting_period_ms, c.expires_at_ms, c.height
  from (
    select split_part(s.key, '/', 2) as client_id, s.facts->>'chain_id' as chain_id, (s.facts->>'frozen')::boolean as is_frozen,
      convert_from(r.value, 'UTF8') as substitute,
      (s.facts->>'latest_revision')::numeric as latest_revision, (s.facts->>'latest_height')::numeric as latest_height,
      (s.facts->>'trusting_period_ms')::bigint as trusting_period_ms,
      (n.facts->>'time_ms')::bigint + (s.facts->>'trusting_period_ms')::bigint as expires_at_ms, s.height
    from ibc_latest s
    left join ${latest('ibc', `replace(s.key, 'clientState', 'substitute')`)} r on true
    left join ${latest(
      'ibc',
      `replace(s.key, 'clientState', 'consensusStates/') || (s.facts->>'latest_revision') || '-' || (s.facts->>'latest_height')`,
    )} n on true
    where s.tree = 'ibc' and s.key like 'clients/%/clientState') c;

create or replace view v_ibc_connections as
  select split_part(key, '/', 2) as connection_id, facts->>'client_id' as client_id, facts->>'state' as state,
    facts->>'counterparty_client_id' as counterparty_client_id,
    facts->>'counterparty_connection_id' as counterparty_connection_id, height
  from ibc_latest where tree = 'ibc' and ${startsWith('key', `'connections/'`)};

create or replace view v_ibc_packets as
  select split_part(key, '/', 2) as channel_id, split_part(key, '/', 3)::numeric as sequence, facts->>'sender' as sender,
    facts->>'receiver' as receiver, facts->>'denom' as denom, facts->>'path' as path, (facts->>'amount')::numeric as amount,
    facts->>'memo' as memo, (facts->>'timeout_ns')::numeric as timeout_ns, height
  from ibc_latest where tree = 'token' and ${startsWith('key', `'packet/'`)};

-- The client of a channel is that of its connection, or the last of its substitutes.
create or replace view v_ibc_channels as
  select split_part(s.key, '/', 5) as channel_id, s.facts->>'state' as state, s.facts->>'connection_id' as connection_id,
    used.client_id, client.facts->>'chain_id' as chain_id, s.facts->>'counterparty_port_id' as counterparty_port_id,
    s.facts->>'counterparty_channel_id' as counterparty_channel_id,
    (select count(*) from ibc_key p
      where p.tree = 'token' and ${startsWith('p.key', `'packet/' || split_part(s.key, '/', 5) || '/'`)}) as open_packets,
    s.height
  from ibc_latest s
  left join lateral (
    with recursive chain (client_id, depth) as (
      select (c.facts->>'client_id') collate "C", 0 from ${latest('ibc', `'connections/' || (s.facts->>'connection_id')`)} c
      union all
      select convert_from(r.value, 'UTF8'), chain.depth + 1
      from chain cross join ${latest('ibc', `'clients/' || chain.client_id || '/substitute'`)} r
      where r.value is not null and chain.depth < 1000)
    select client_id from chain order by depth desc limit 1) used on true
  left join ${latest('ibc', `'clients/' || used.client_id || '/clientState'`)} client on true
  where s.tree = 'ibc' and ${startsWith('s.key', `'channelEnds/'`)};

create or replace view v_denoms as
  select substr(key, 7) as denom, facts->>'path' as path, (facts->>'supply')::numeric as supply, height
  from ibc_latest where tree = 'token' and ${startsWith('key', `'denom/'`)};

create or replace view v_ibc_escrows as
  select e.channel_id, e.denom, ${pathOf('e.denom')} as path, e.amount, e.height
  from (
    select split_part(key, '/', 2) as channel_id, substring(key from '^escrow/[^/]+/(.*)$') as denom,
      ${amountIn('value')} as amount, height
    from ibc_latest where tree = 'token' and ${startsWith('key', `'escrow/'`)}) e;

create or replace view v_vouchers as
  select substr(s.key, 9, 40) as address, substr(s.key, 50) as denom, ${pathOf('substr(s.key, 50)')} as path,
    ${amountIn('s.value')} as amount, s.height
  from ibc_latest s where s.tree = 'token' and ${startsWith('s.key', `'balance/'`)};

-- In the order of denominations, with one index probe for each that the address ever held.
create or replace function vouchers_of(owner text, at bigint, after text default '') returns setof v_vouchers
  language sql stable begin atomic
  with recursive held (key, step) as (
    select ('balance/' || lower(owner) || '/' || after) collate "C", 0
    union all
    select n.key, h.step + 1 from held h cross join lateral (
      select v.key from ibc_value v where v.tree = 'token' and v.key > h.key and v.key < 'balance/' || lower(owner) || '0'
      order by v.key limit 1) n)
  select substr(h.key, 9, 40), substr(h.key, 50), ${pathOf('substr(h.key, 50)', 'at')}, ${amountIn('l.value')}, l.height
  from held h cross join ${latest('token', 'h.key', 'at')} l
  where h.step > 0 and l.value is not null and require_state(at);
end;
`;
