import type { Migration } from './migration.ts';

/** Delegation, referenda and batches. No stored block has any, so all tables begin empty. */
export const tokenHolders: Migration = {
  version: 30,
  name: 'token holders',
  sql: `
-- Finds the delegators of a validator, which no trie lists. A row stands for the block that opened a position.
create table position_key (
  height bigint not null,
  validator text not null,
  delegator text not null,
  primary key (validator, delegator, height)
);
create index position_key_delegator on position_key (delegator, validator);

create table referendum_vote (
  height bigint not null,
  id bigint not null,
  index integer not null,
  -- Orders the votes of a block. A batch can hold several.
  ordinal integer not null,
  voter text not null,
  -- Empty for a delegator's vote.
  validator text not null,
  option text not null,
  primary key (id, height, ordinal)
);
create index referendum_vote_voter on referendum_vote (voter, id, validator, height, ordinal);
create index referendum_vote_validator on referendum_vote (validator, id, height, ordinal) where validator <> '';

-- A row for the tally, and one without a tally for the execution or the expiry.
create table referendum_result (
  height bigint not null,
  id bigint not null,
  status text not null,
  tally json,
  primary key (id, height)
);

-- Part of database.sql_rows: the payees of a transaction beside the one in tx_row.
create table payee_row (
  height bigint not null,
  index integer not null,
  address text not null,
  primary key (height, index, address)
);
create index payee_row_address on payee_row (address);

-- Functions run with their caller's privileges, so a role that reads the state needs these parts of it too.
do $$ declare grantee text; begin
  for grantee in
    select case when a.grantee = 0 then 'public' else a.grantee::regrole::text end from pg_class c, aclexplode(c.relacl) a
    where c.oid = 'state_value'::regclass and a.privilege_type = 'SELECT'
  loop
    execute 'grant select on position_key, referendum_result to ' || grantee;
  end loop;
end $$;
`,
};
