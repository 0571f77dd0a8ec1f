import { transactionsIn } from './016-page-views.ts';
import { COLUMNS, SIZE } from './020-ibc.ts';
import type { Migration } from './migration.ts';

export const SEND = `'utility.MessageSend'`;
const ANY_HEIGHT = 2n ** 63n - 1n;
/** A longer chain gets the indexes of `block` after the start. */
const SHORT_CHAIN_BLOCKS = 20_000;

/** The definitions of the indexes that find a row of `v_blocks`, by name. */
export const BLOCK_INDEXES = {
  block_time: 'on block (to_timestamp(timestamp_ms / 1000.0))',
  block_hash_hex: `on block using hash (encode(hash, 'hex'))`,
} as const;

/** The columns of `v_transactions` after `height` and `index`. */
const DETAILS = 'hash code error signer recipient message_type valid_until_height bytes memo max_fee amount fee time';
export const detailsOf = (alias: string) => DETAILS.replace(/\w+/g, `${alias}.$&`).replaceAll(' ', ', ');

const timeAt = (height: string) => `(select b.time from v_blocks b where b.height = ${height})`;
const field = (bytes: string, number: number) => `protobuf_field(${bytes}, ${number})`;
const text = (bytes: string) => `convert_from(${bytes}, 'UTF8')`;
const messageIn = (bytes: string) => field(field(bytes, 1), 2);
const byteAt = (offset: string) => `get_byte(t.bytes, least(${offset}, length(t.bytes) - 1))`;

/**
 * Where the nonce (tag 18) and the network ID (tag 34) are if all lengths have one byte. The signature between them has
 * 102 bytes. If only the last valid height follows, the transaction has no memo or maximum fee. That is ten times
 * faster than parsing it.
 */
const NONCE_AT = `2 + ${byteAt('1')}`;
const NETWORK_AT = `${NONCE_AT} + 104 + ${byteAt(`${NONCE_AT} + 1`)}`;
const HEIGHT_BYTES = [7, 14, 21, 28].map((bits) => `(t.valid_until_height >= ${2 ** bits})::integer`).join(' + ');
const IS_BARE = `${byteAt('1')} < 128 and ${byteAt(NONCE_AT)} = 18 and ${byteAt(`${NONCE_AT} + 1`)} < 128
    and ${byteAt(NETWORK_AT)} = 34 and length(t.bytes) = ${NETWORK_AT} + ${byteAt(`${NETWORK_AT} + 1`)} + 4 + ${HEIGHT_BYTES}`;

/** The columns of `v_transactions`, from `unpacked`. Each is computed only if a query selects it. */
const columns = (time: string) => `${COLUMNS},
    case when t.is_bare then '' else coalesce(${text(field('t.bytes', 6))}, '') end collate "default" as memo,
    case when t.is_bare then null else ${text(field('t.bytes', 7))}::numeric end as max_fee,
    case when t.message_type <> ${SEND} then null
      when get_byte(t.bytes, 1) < 128 then encode(substr(t.bytes, 92, get_byte(t.bytes, 90)), 'escape')::numeric
      else ${text(field(messageIn('t.bytes'), 3))}::numeric end as amount,
    case when t.message_type <> ${SEND} then message_fee(p.height, t.index, t.message_type, t.bytes)
      when length(t.bytes) <= 1024 then s.send_fee
      else s.send_fee + fee_at('message_byte_fee', p.height) * (length(t.bytes) - 1024) end as fee,
    ${time} as time`;

/** Joins page `p` with what its transactions share (`s`), and with those (`t`) whose numbers a relation lists. */
const unpacked = (numbers: string) => `
  cross join lateral (select fee_at('message_send_fee', p.height) as send_fee, ${timeAt('p.height')} as time offset 0) s
  cross join lateral (select t.*, ${IS_BARE} as is_bare from (${transactionsIn(numbers, SIZE)}) t offset 0) t`;
const ALL = 'generate_series(0, 127) i';

/** The columns of `v_balance_changes` for a part of transfer `t`. */
export const transferChange = (address: string, reason: string, amount: string, counterparty: string) =>
  `${address} as address, t.height, t.index, t.time, t.hash, ${reason}::text as reason, ${amount} as amount,
    ${counterparty}::text as counterparty, ''::text as detail, 0::numeric as burned`;

/** Adds fees, times, decoded messages and the histories of accounts. It reads no stored transaction. */
export const accountHistory: Migration = {
  version: 26,
  name: 'account-history',
  sql: `
do $$ begin
  if not exists (select from block offset ${SHORT_CHAIN_BLOCKS}) then
    ${Object.entries(BLOCK_INDEXES)
      .map(([name, definition]) => `create index ${name} ${definition};`)
      .join('\n    ')}
  end if;
end $$;

-- What the ledger reports about each change of a balance, except the fee and amount of a MessageSend transaction.
create table balance_change (
  height bigint not null,
  timestamp_ms bigint not null,
  -- -1: not caused by a transaction.
  index integer not null,
  ordinal integer not null,
  address text not null,
  reason text not null,
  amount numeric not null,
  counterparty text not null,
  detail text not null,
  burned numeric not null,
  primary key (height, index, ordinal)
);
create index balance_change_address on balance_change (address, height);
create index balance_change_reason on balance_change (reason, to_timestamp(timestamp_ms / 1000.0));

-- Blocks below this height may have been executed by a release that reported no reasons.
create table reason_start (id integer primary key default 1 check (id = 1), first_height bigint not null);
insert into reason_start (first_height)
  select coalesce(greatest((select max(height) from block), (select max(height) from proposal)) + 1, 0);

-- A condition on a view cannot reach the packed index. It finds a row here, and that row carries the address there.
create table address (address text primary key);

-- Concatenated addresses that wait to be added to that table. Null stands for all addresses of the chain.
create table address_queue (id bigint generated always as identity primary key, addresses bytea)
  with (autovacuum_vacuum_scale_factor = 0);
insert into address_queue (addresses) select null where exists (select from block);

create function addresses_in(addresses bytea) returns setof text language sql stable begin atomic
  select encode(substr(d.data, i * 20 + 1, 20), 'hex')
  from (select addresses || ''::bytea as data offset 0) d, generate_series(0, length(d.data) / 20 - 1) i
  union all
  select encode(substr(c.data, i * 44 + 1, 20), 'hex') from checkpoint_page c, generate_series(0, length(c.data) / 44 - 1) i
  where addresses is null and c.height = (select min(height) from checkpoint where is_ready)
  union all
  select encode(substr(p.data, i * 23 + 5, 20), 'hex')
  from index_segment s cross join lateral (select data from index_page where segment = s.id and first >= '\\x01' offset 0) p,
    generate_series(0, get_byte(p.data, 1) * 256 + get_byte(p.data, 2) - 1) i
  where addresses is null and s.state = 'ready';
end;

-- This and the next functions run as their owner, so that existing readers need no new grants. That also prevents inlining,
-- so a query plans them only if it calls them.
create function queued_addresses() returns setof text language sql stable parallel safe security definer rows 1 begin atomic
  select q.address from (select distinct address from address_queue, addresses_in(addresses) address) q
  where (select true from address a where a.address = q.address) is null;
end;

create view known_address as select address from address union all select * from queued_addresses();

-- As in fees_at.
create function fee_at(fee_name text, at bigint) returns numeric language sql stable parallel safe security definer
  return coalesce((select p.value::numeric from param p where p.name = fee_name and p.height <= at
    order by p.height = at, p.height desc limit 1), 0);

-- The fee rules of protocol versions 1 to 3.
create function unrecorded_fee(at bigint, kind text, bytes bytea) returns numeric language sql stable parallel safe security definer
  return case
    when kind in ('double_sign', 'false_checkpoint') then 0
    when kind = 'voucher_send' then fee_at('message_send_fee', at)
    when kind in ('stake', 'edit_stake', 'unstake', 'pause', 'unpause') then fee_at('message_' || kind || '_' || (array['app',
      'servicer', 'fisherman', 'validator', 'gateway'])[${text(field(messageIn('bytes'), 1))}::integer] || '_fee', at)
    else fee_at('message_' || kind || '_fee', at)
      * case when kind = 'ibc' then jsonb_array_length(message_json('utility.MessageIbc', ${messageIn('bytes')})->'messages') else 1 end
      + case when kind in ('ibc', 'transfer') then fee_at('ibc_fee_per_byte', at) * length(bytes) else 0 end end;

create function message_fee(at bigint, at_index integer, message_type text, bytes bytea) returns numeric
  language sql stable parallel safe security definer
  return coalesce((select -c.amount from balance_change c where c.height = at and c.index = at_index and c.reason || '' = 'fee'),
    case when at >= (select first_height from reason_start) then 0
      else unrecorded_fee(at, lower(regexp_replace(substr(message_type, 16), '(.)([A-Z])', '\\1_\\2', 'g')), bytes) end);

-- The pages drive this one. The payee is whom a group has paid, unless that is the signer or the recipient.
create view block_transaction as
  select ${columns('s.time')}, case when t.code = 0 and t.error <> ''
    then nullif(nullif(substring(t.error from ' payee-([0-9a-f]{40})'), t.signer), t.recipient) end as payee
  from committed_page p ${unpacked(ALL)} where p.kind = 0;

-- A join, so that a condition on the time can use its index. The planner would take an equality of the hashes for a rare match.
create view transaction_pages as
  select ${columns('to_timestamp(b.timestamp_ms / 1000.0)')}
  from block_page p join block b on b.height = p.height and coalesce(b.hash = p.block, false) ${unpacked(ALL)} where p.kind = 0;

create or replace view v_transactions as select * from transaction_pages;

create view v_messages as
  select height, index, time, hash, signer, code, message_type, message_json(message_type, ${messageIn('bytes')}) as message
  from v_transactions;

create function block_transactions(block_height bigint) returns setof v_transactions language sql stable begin atomic
  select t.height, t.index, ${detailsOf('t')} from block_transaction t where t.height = block_height;
end;

create or replace function transaction_at(block_height bigint, block_index integer) returns setof v_transactions
  language sql stable begin atomic
  select ${columns('s.time')} from committed_page p ${unpacked('(select block_index % 128 as i) one')}
  where p.height = block_height and p.kind = 0 and p.page = block_index / 128 and block_index >= 0 and require_block(block_height);
end;

create or replace function transaction_by_hash(transaction_hash text) returns setof v_transactions
  language sql stable begin atomic
  select t.* from index_positions('\\x00'::bytea || substr(decode(transaction_hash, 'hex'), 1, 6), 0, ${ANY_HEIGHT}, null) l
  cross join lateral (select * from transaction_at(l.height, l.slot) offset 0) t
  where t.hash = encode(decode(transaction_hash, 'hex'), 'hex') limit 1;
end;

create or replace function transactions_of(address text) returns setof v_transactions language sql stable begin atomic
  select l.height, l.index, ${detailsOf('t')}
  from (select * from latest_of(address, null) order by height, index) l
  cross join lateral (select * from transaction_at(l.height, l.index) offset 0) t;
end;

create view account_transaction_pages as
  select a.address, l.height, l.slot as index, ${detailsOf('t')}
  from known_address a cross join lateral index_positions('\\x01'::bytea || decode(a.address, 'hex'), 0, ${ANY_HEIGHT}, null) l
  cross join lateral (select * from transaction_at(l.height, l.slot) offset 0) t;

create view v_account_transactions as select * from account_transaction_pages;

create view v_balance_history as
  select a.address, h.height, ${timeAt('h.height')} as time, h.amount
  from known_address a cross join lateral latest_balances_of(a.address, ${ANY_HEIGHT}, null) h;

-- Each branch has one reason, so the planner drops it from a query for another.
create view transfer_change_pages as
  select ${transferChange('t.address', `'fee'`, '-t.fee', `''`)}
  from account_transaction_pages t where t.message_type = ${SEND} and t.signer = t.address and t.fee > 0
  union all
  select ${transferChange('t.address', `'transfer'`, 'side.amount', 'side.other')}
  from account_transaction_pages t
  cross join lateral (values (t.signer, -t.amount, t.recipient), (t.recipient, t.amount, t.signer)) side (address, amount, other)
  where t.message_type = ${SEND} and t.code = 0 and side.address = t.address;

-- For each block before reason_start: the change of a balance, less what is known about it.
create function unrecorded_changes(wanted text) returns table (height bigint, amount numeric)
  language sql stable security definer rows 1 begin atomic
  select c.height, sum(c.amount) from (
    select b.height, b.amount - lag(b.amount, 1, 0::numeric) over (order by b.height) as amount from balances_of(wanted) b
    union all select t.height, -t.amount from transfer_change_pages t where t.address = wanted
    union all select r.height, -r.amount from balance_change r where r.address = wanted) c
  where c.height > (select state_from from v_extent) and c.height < (select first_height from reason_start)
  group by c.height having sum(c.amount) <> 0;
end;

create view other_changes as
  select c.address, c.height, nullif(c.index, -1) as index, to_timestamp(c.timestamp_ms / 1000.0) as time,
    case when c.index >= 0 then (select t.hash from transaction_at(c.height, c.index) t) end as hash,
    c.reason, c.amount, c.counterparty, c.detail, c.burned
  from balance_change c
  union all
  select a.address, (select state_from from v_extent), null, ${timeAt('(select state_from from v_extent)')}, null,
    'opening_balance', o.amount, '', '', 0::numeric
  from known_address a cross join lateral base_balance(a.address) o where o.amount > 0
  union all
  select a.address, u.height, null, ${timeAt('u.height')}, null, 'unrecorded', u.amount, '', '', 0::numeric
  from known_address a cross join lateral unrecorded_changes(a.address) u
  where (select first_height from reason_start) > (select state_from + 1 from v_extent);

create view balance_change_pages as select * from transfer_change_pages union all select * from other_changes;
create view v_balance_changes as select * from balance_change_pages;
`,
};
