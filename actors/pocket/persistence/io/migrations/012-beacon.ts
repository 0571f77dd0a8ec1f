import type { Migration } from './migration.ts';

/** Stores the beacon of each block, because SQL cannot compute it from the proof. It is null in header version 1. */
export const beacon: Migration = {
  version: 12,
  name: 'beacon',
  sql: `
alter table block add column beacon bytea;

create or replace view v_blocks as
  select height, encode(hash, 'hex') as hash, encode(state_hash, 'hex') as state_hash,
    encode(parent_hash, 'hex') as parent_hash, encode(proposer, 'hex') as proposer,
    to_timestamp(timestamp_ms / 1000.0) as time, timestamp_ms, transactions, size_bytes, header, commit_qc,
    encode(beacon, 'hex') as beacon
  from block;

-- The function's column list was fixed when it was created.
create or replace function block_by_hash(block_hash text) returns setof v_blocks language sql stable begin atomic
  select v.* from v_blocks v where v.height = (select b.height from block b where b.hash = decode(block_hash, 'hex'));
end;
`,
};
