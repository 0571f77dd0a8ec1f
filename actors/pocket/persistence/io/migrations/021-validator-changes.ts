import type { Migration } from './migration.ts';
import { recordValidatorChanges } from './record-changes.ts';

/** Makes `validator_change` record all validator set changes, and treats heights before a snapshot as pruned. */
export const validatorChanges: Migration = {
  version: 21,
  name: 'validator-changes',
  prepare: recordValidatorChanges,
  sql: `
-- The changes that snapshot sync has verified. They move to validator_change when the snapshot is restored.
create table incoming_validator_change (like validator_change including all);

-- The snapshot that this node began to download when it had no block. Below that height, sync may replace its blocks.
create table joining (
  id integer primary key default 1 check (id = 1),
  until_height bigint not null
);

create or replace view v_retention as
  select e.state_from > 0 as pruned, e.*, coalesce((select not pruned from beginning), false) as from_snapshot from v_extent e;

create or replace function require_state(wanted bigint) returns boolean language sql stable parallel safe security definer
  return coalesce((select raise_pruned(wanted, b.height) from beginning b where wanted < b.height), true);
create or replace function require_block(wanted bigint) returns boolean language sql stable parallel safe security definer
  return coalesce((select raise_pruned(wanted, b.height + 1) from beginning b where wanted <= b.height), true);
`,
};
