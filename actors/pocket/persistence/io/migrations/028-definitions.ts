import type { Migration } from './migration.ts';

/** From here on, migrations change tables, and `io/schema/` defines the views and functions. */
export const definitions: Migration = {
  version: 28,
  name: 'definitions',
  sql: `
-- The views and functions that were last applied. No row: they are those that the migrations left.
create table definitions (
  id integer primary key default 1 check (id = 1),
  release text not null,
  checksum text not null,
  -- All names that were ever applied. Any other object is the operator's.
  names text[] not null
);
`,
};
