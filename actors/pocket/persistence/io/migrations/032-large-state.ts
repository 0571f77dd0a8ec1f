import type { Migration } from './migration.ts';

/** Lets reads skip the accounts, and the deleted rows that a long transaction keeps. It changes only small tables. */
export const largeState: Migration = {
  version: 32,
  name: 'large state',
  sql: `
-- The sum of all accounts from a height on. Above the lowest row, every block that changes it has a row.
create table account_total (height bigint primary key, amount numeric not null);

create index index_segment_ready on index_segment (last_height) where state = 'ready';

-- Each step raises the ID of the one row, so the index leads to its latest version first.
alter table sql_rows drop constraint sql_rows_id_check, alter column id type bigint;

-- For a row that stands for all addresses: the last page of the base checkpoint that is indexed.
alter table address_queue add column progress bytea;
`,
};
