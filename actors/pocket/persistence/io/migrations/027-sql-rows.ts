import { transactionsIn } from './016-page-views.ts';
import { SIZE } from './020-ibc.ts';
import { detailsOf, SEND, transferChange } from './026-account-history.ts';
import type { Migration } from './migration.ts';

const hex = (column: string) => `encode(${column}, 'hex')`;
const TYPE = `coalesce(message_type, ${SEND})`;

/** The heights above one of the columns of `sql_rows`. */
const heightsAbove = (column: string) =>
  `heights_between((select ${column} + 1 from sql_rows), (select max(height) from block)) h`;

/** What a transfer `t` does to a balance: address, reason, amount, counterparty, and whether it happens. */
const TRANSFER_PARTS = [
  ['t.signer', `'fee'`, '-t.fee', `''`, 't.fee > 0'],
  ['t.signer', `'transfer'`, '-t.amount', 't.recipient', 't.code = 0'],
  ['t.recipient', `'transfer'`, 't.amount', 't.signer', 't.code = 0'],
] as const;

/** Under which addresses a transaction `t` is listed, and whether it is. */
const PARTIES = [
  ['t.signer', `t.signer <> ''`],
  ['t.recipient', `t.recipient not in ('', t.signer)`],
  ['t.payee', 't.payee is not null'],
] as const;

const values = (rows: readonly (readonly string[])[]) =>
  `(values ${rows.map((row) => `(${row.join(', ')})`).join(', ')})`;

/**
 * Adds the empty tables of `database.sql_rows`, and views that join their rows with the pages above them. The public
 * views are switched to those once the tables are filled (`io/sql-rows/`).
 *
 * A branch of a union is read in the order of an index only if it has no condition. So the conditions stand outside, on
 * `is_listed`.
 */
export const sqlRows: Migration = {
  version: 27,
  name: 'sql-rows',
  sql: `
create table sql_rows (
  id integer primary key default 1 check (id = 1),
  state text not null check (state in ('off', 'filling', 'ready')),
  -- tx_row has the transactions up to this height.
  transactions_height bigint not null,
  -- account_row has the balances of this height. Null: it must be rebuilt.
  accounts_height bigint
);
insert into sql_rows values (1, 'off', 0, null);

create table tx_row (
  height bigint not null,
  time timestamptz not null,
  valid_until_height bigint not null,
  index integer not null,
  code integer not null,
  hash bytea not null,
  signer text not null,
  recipient text not null,
  payee bytea,
  -- Null for a transfer.
  message_type text,
  error text not null,
  memo text not null,
  max_fee numeric,
  amount numeric,
  fee numeric not null,
  primary key (height, index)
) with (autovacuum_analyze_scale_factor = 0.2);
create index tx_row_hash on tx_row using hash (${hex('hash')});
-- With one column each, PostgreSQL stores a repeated value once.
create index tx_row_signer on tx_row (signer);
create index tx_row_recipient on tx_row (recipient);
-- Any address but the busiest is then taken for rare. Otherwise the search for its latest rows would walk back through the chain.
alter table tx_row alter signer set (n_distinct = -0.5), alter recipient set (n_distinct = -0.5);
create index tx_row_time on tx_row (time);
create index tx_row_payee on tx_row (${hex('payee')}) where payee is not null;
create index tx_row_failed on tx_row (height) where code <> 0;
create index tx_row_memo on tx_row (memo) where memo <> '';
create index tx_row_type on tx_row (${TYPE}, height) where ${TYPE} <> ${SEND};
-- The planner takes no statistics from a partial index.
create statistics tx_row_payees on (${hex('payee')}) from tx_row;
create statistics tx_row_types on (${TYPE}) from tx_row;

create table account_row (address text primary key, amount numeric not null, height bigint not null) with (fillfactor = 70);

-- As generate_series, but the planner expects one row, however long the chain is.
create function heights_between(first bigint, last bigint) returns setof bigint language plpgsql immutable strict parallel safe rows 1
  as 'begin return query select pg_catalog.generate_series(first, last); end';

create view filled_transaction as
  select r.height, r.index, ${hex('r.hash')} as hash, r.code, r.error, r.signer, r.recipient,
    ${TYPE} as message_type, r.valid_until_height,
    (select t.bytes from (select r.index % 128 as slot) wanted, committed_page p
      cross join lateral (${transactionsIn('(select wanted.slot as i) one', SIZE)}) t
      where p.height = r.height and p.kind = 0 and p.page = r.index / 128) as bytes,
    r.memo, r.max_fee, r.amount, r.fee, r.time, ${hex('r.payee')} as payee
  from tx_row r;

create view unfilled_transaction as
  select h as height, t.index, ${detailsOf('t')}, t.payee
  from ${heightsAbove('transactions_height')} cross join lateral (select * from block_transaction where height = h offset 0) t;

create view transaction_rows as
  select t.height, t.index, ${detailsOf('t')} from (select * from filled_transaction union all select * from unfilled_transaction) t;

create view account_transaction_rows as
  select t.address, t.height, t.index, ${detailsOf('t')} from (
    ${PARTIES.map(
      ([address, isListed]) => `select ${address} as address, ${isListed} as is_listed, t.* from filled_transaction t
    union all`,
    ).join('\n    ')}
    select party.*, t.* from unfilled_transaction t cross join lateral ${values(PARTIES)} party) t
  where t.is_listed;

create view balance_change_rows as
  select address, height, index, time, hash, reason, amount, counterparty, detail, burned from (
    ${TRANSFER_PARTS.map(
      ([address, reason, amount, other, happens]) => `select ${transferChange(address, reason, amount, other)},
      t.message_type = ${SEND} and ${happens} as is_listed from filled_transaction t
    union all`,
    ).join('\n    ')}
    select ${transferChange('part.address', 'part.reason', 'part.amount', 'part.other')}, t.message_type = ${SEND} and part.happens
    from unfilled_transaction t cross join lateral ${values(TRANSFER_PARTS)} part (address, reason, amount, other, happens)
    union all
    select *, true from other_changes) c
  where is_listed;

create view block_balance as
  select p.height, substr(d.data, i * d.width + 1, 20) as address, substr(d.data, i * d.width + 21, d.width - 20) as amount
  from committed_page p
  cross join lateral (select p.data || ''::bytea as data, length(p.data) / p.items as width offset 0) d
  cross join lateral generate_series(0, p.items - 1) i
  where p.kind = 1;

create view unfilled_balance as
  select ${hex('b.address')} as address, b.amount, h as height
  from ${heightsAbove('accounts_height')} cross join lateral (select * from block_balance where height = h offset 0) b;

create view account_pages as select * from accounts_at(${2n ** 63n - 1n});

-- NOT IN is always hashed. For an anti-join the planner would choose a nested loop, because it expects few unfilled balances.
create view account_rows as
  select * from account_row
  where (select accounts_height from sql_rows) is not null and address not in (select address from unfilled_balance)
  union all
  select address, amount_of(amount), height
  from (select distinct on (address) * from unfilled_balance order by address, height desc) latest
  union all
  select * from account_pages where (select accounts_height from sql_rows) is null;

create view v_sql_rows as
  select state, case when state <> 'off' then transactions_height end as height, (select latest from v_extent) as latest from sql_rows;
`,
};
