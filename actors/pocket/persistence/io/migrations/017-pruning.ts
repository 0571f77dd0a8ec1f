import type { Migration } from './migration.ts';

/** The public functions with a height, as an SQL list. */
const HEIGHT_FUNCTIONS = `'account_at', 'accounts_at', 'pools_at', 'actors_at', 'actor_at', 'actors_of', 'actor_count',
  'params_at', 'fees_at', 'sessions_at', 'claims_at', 'claim_count', 'services_at', 'service_at',
  'reports_at', 'report_cards_at', 'report_cards_of', 'latest_balances_of',
  'transaction_at'`;

/** Lets a chain begin at a height after pruning, and makes SQL refuse the heights that are gone. */
export const pruning: Migration = {
  version: 17,
  name: 'pruning',
  sql: `
alter table beginning add column pruned boolean not null default false;

-- The headers of pruned blocks that changed the validator set, with the new sets. Signers and joining nodes follow them from genesis.
create table validator_change (
  height bigint primary key,
  header bytea not null,
  commit_qc bytea not null,
  validators bytea not null
);

-- Transactions of pruned blocks that are still in the replay window. Before protocol version 3, the state includes their bytes.
create table remembered_page (
  -- The greatest of valid_until_heights.
  lasts_until bigint not null,
  valid_until_heights bigint[] not null,
  transactions bytea[] not null
);
-- It has no key, and a publication of all tables would otherwise forbid deleting its rows.
alter table remembered_page replica identity full;

create view v_retention as select coalesce((select pruned from beginning), false) as pruned, e.* from v_extent e;

create function raise_pruned(height bigint, first bigint) returns boolean language plpgsql stable parallel safe
  set search_path = pg_catalog as $$
begin
  raise exception using errcode = 'PT410', message = format(
    'HEIGHT_PRUNED: height %s is pruned: this node has data from height %s on. Use an archive node', height, first);
end $$;

-- True, or an error. As part of a query they see its snapshot, so pruning cannot come between the check and the read.
-- They run as their owner, so that existing readers need no new grants.
create function require_state(wanted bigint) returns boolean language sql stable parallel safe security definer
  return coalesce((select raise_pruned(wanted, b.height) from beginning b where b.pruned and wanted < b.height), true);
create function require_block(wanted bigint) returns boolean language sql stable parallel safe security definer
  return coalesce((select raise_pruned(wanted, b.height + 1) from beginning b where b.pruned and wanted <= b.height), true);

-- Every function that takes a height checks it first. Replacing a function keeps its grants and whatever depends on it.
do $$
declare
  f record;
begin
  for f in
    select pg_get_functiondef(p.oid) as definition, pg_get_function_sqlbody(p.oid) as body,
      case p.proname when 'transaction_at' then 'require_block(block_height)' when 'latest_balances_of' then 'require_state(up_to)'
        else 'require_state(at)' end as guard
    from pg_proc p join pg_namespace n on n.oid = p.pronamespace
    where n.nspname = current_schema() and p.prosqlbody is not null and p.proname = any (array[${HEIGHT_FUNCTIONS}])
  loop
    execute replace(f.definition, f.body, format('begin atomic select * from (%s) kept where %s; end',
      substring(f.body from '^BEGIN ATOMIC(.*);\\s*END$'), f.guard));
  end loop;
end $$;
`,
};
