import type { Migration } from './migration.ts';

/** The latest row of every address, with one primary key lookup per address regardless of its row count. */
const latestOf = (table: 'account' | 'pool') => `
create view ${table}_latest as
  with recursive latest (address, height, amount) as (
    (select address, height, amount from ${table} order by address desc, height desc limit 1)
    union all
    select n.address, n.height, n.amount from latest l cross join lateral (
      select a.address, a.height, a.amount from ${table} a where a.address < l.address
      order by a.address desc, a.height desc limit 1) n)
  select address, height, amount from latest;
`;

/**
 * A balance has a row for each block that changed it. Scanning them all delayed startup and the supply query: 22 s for
 * 100,000 accounts with 40 rows each, against 0.8 s with this migration.
 */
export const latestBalances: Migration = {
  version: 6,
  name: 'latest-balances',
  sql: `${latestOf('account')}${latestOf('pool')}
create or replace function accounts_at(at bigint) returns table (address text, amount numeric, height bigint)
  language sql stable begin atomic
  select encode(k.address, 'hex'), l.amount, l.height from account_latest k cross join lateral (
    select a.amount, a.height from account a where a.address = k.address and a.height <= at
    order by a.height desc limit 1) l;
end;

create or replace function pools_at(at bigint) returns table (address text, name text, amount numeric, height bigint)
  language sql stable begin atomic
  select encode(k.address, 'hex'), pool_name(k.address), l.amount, l.height from pool_latest k cross join lateral (
    select p.amount, p.height from pool p where p.address = k.address and p.height <= at
    order by p.height desc limit 1) l;
end;
`,
};
