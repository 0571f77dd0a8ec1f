import { ADDRESS_BYTES } from '#chain/encoding/address.ts';
import { ADDRESS_KEY_BYTES, COUNT_BYTES, HEAD_BYTES } from '../../core/history/layout.ts';
import { ANY_HEIGHT, addressKey, SEND, timeAt } from './fragments.ts';
import { FENCE, keyCount } from './layout.ts';
import { switchedView } from './switched-views.ts';
import { detailsOf } from './transaction-pages.ts';

/** The columns of `v_balance_changes` for a part of transfer `t`. */
const transferChange = (address: string, reason: string, amount: string, counterparty: string): string =>
  `${address} as address, t.height, t.index, t.time, t.hash, ${reason}::text as reason, ${amount} as amount,
    ${counterparty}::text as counterparty, ''::text as detail, 0::numeric as burned`;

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

/** The addresses in the index segments `s`, with repetitions. */
export const SEGMENT_ADDRESSES = `select encode(substr(p.data, i * ${ADDRESS_KEY_BYTES + COUNT_BYTES} + ${HEAD_BYTES + 2}, ${ADDRESS_BYTES}), 'hex')
  from index_segment s cross join lateral (select data from index_page where segment = s.id and first >= '\\x01' ${FENCE}) p,
    generate_series(0, ${keyCount('p.data')} - 1) i`;

const values = (rows: readonly (readonly string[])[]): string =>
  `(values ${rows.map((row) => `(${row.join(', ')})`).join(', ')})`;

/**
 * The transactions and balance changes of each account.
 *
 * A branch of a union is read in the order of an index only if it has no condition. So in the views of rows, the
 * conditions stand outside, on `is_listed`.
 */
export const ACCOUNT_HISTORY = `
create or replace function addresses_in(addresses bytea) returns setof text language sql stable begin atomic
  select encode(substr(d.data, i * 20 + 1, 20), 'hex')
  from (select addresses || ''::bytea as data ${FENCE}) d, generate_series(0, length(d.data) / 20 - 1) i
  union all
  select encode(substr(c.data, i * 44 + 1, 20), 'hex') from checkpoint_page c, generate_series(0, length(c.data) / 44 - 1) i
  where addresses is null and c.height = (select min(height) from checkpoint where is_ready)
  union all
  ${SEGMENT_ADDRESSES}
  where addresses is null and s.state = 'ready';
end;

-- It runs as its owner, so readers need no grant on the queue. That also prevents inlining, so a query plans it only if it calls it.
create or replace function queued_addresses() returns setof text language sql stable parallel safe security definer rows 1 begin atomic
  select q.address from (select distinct address from address_queue, addresses_in(addresses) address) q
  where (select true from address a where a.address = q.address) is null;
end;

create or replace view known_address as select address from address union all select * from queued_addresses();

create or replace view account_transaction_pages as
  select a.address, l.height, l.slot as index, ${detailsOf('t')}
  from known_address a cross join lateral index_positions(${addressKey('a.address')}, 0, ${ANY_HEIGHT}, null) l
  cross join lateral (select * from transaction_at(l.height, l.slot) ${FENCE}) t;

create or replace view account_transaction_rows as
  select t.address, t.height, t.index, ${detailsOf('t')} from (
    ${PARTIES.map(
      ([address, isListed]) => `select ${address} as address, ${isListed} as is_listed, t.* from filled_transaction t
    union all`,
    ).join('\n    ')}
    select p.address, true, t.* from payee_row p join filled_transaction t using (height, index)
    union all
    select party.*, t.height, t.index, ${detailsOf('t')}, t.payee from unfilled_transaction t
    cross join lateral (${values(PARTIES)} union all select unnest(t.other_payees), true where t.payee is not null) party) t
  where t.is_listed;

${switchedView('v_account_transactions')}

create or replace view v_balance_history as
  select a.address, h.height, ${timeAt('h.height')} as time, h.amount
  from known_address a cross join lateral latest_balances_of(a.address, ${ANY_HEIGHT}, null) h;

-- Each branch has one reason, so the planner drops it from a query for another.
create or replace view transfer_change_pages as
  select ${transferChange('t.address', `'fee'`, '-t.fee', `''`)}
  from account_transaction_pages t where t.message_type = ${SEND} and t.signer = t.address and t.fee > 0
  union all
  select ${transferChange('t.address', `'transfer'`, 'side.amount', 'side.other')}
  from account_transaction_pages t
  cross join lateral (values (t.signer, -t.amount, t.recipient), (t.recipient, t.amount, t.signer)) side (address, amount, other)
  where t.message_type = ${SEND} and t.code = 0 and side.address = t.address;

-- For each block before reason_start: the change of a balance, less what is known about it.
create or replace function unrecorded_changes(wanted text) returns table (height bigint, amount numeric)
  language sql stable security definer rows 1 begin atomic
  select c.height, sum(c.amount) from (
    select b.height, b.amount - lag(b.amount, 1, 0::numeric) over (order by b.height) as amount from balances_of(wanted) b
    union all select t.height, -t.amount from transfer_change_pages t where t.address = wanted
    union all select r.height, -r.amount from balance_change r where r.address = wanted) c
  where c.height > (select state_from from v_extent) and c.height < (select first_height from reason_start)
  group by c.height having sum(c.amount) <> 0;
end;

create or replace view other_changes as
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

create or replace view balance_change_pages as select * from transfer_change_pages union all select * from other_changes;

create or replace view balance_change_rows as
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

${switchedView('v_balance_changes')}
`;
