import { PAGE_TRANSACTIONS } from '../../core/history/layout.ts';
import { ANY_HEIGHT, addressKey, allowingNext, heightsAbove, hex, SEND } from './fragments.ts';
import { FENCE, transactionInPage, transactionPage } from './layout.ts';
import { messageIn } from './messages.ts';
import { switchedView } from './switched-views.ts';
import { ALL_SLOTS, columns, detailsOf, transactionsIn, unpacked } from './transaction-pages.ts';

const ONE_SLOT = `(select ${transactionInPage('block_index')} as i) one`;

const TYPE = `coalesce(message_type, ${SEND})`;

/** The subquery runs once, however many transactions a query looks up. */
const HAS_BLOCK = '(block_height <@ (select stored_blocks()) or require_block(block_height))';

/** The transaction `t` at the position that a function is given. */
const AT_POSITION = `committed_page p cross join lateral (${transactionsIn(ONE_SLOT)}) t
  where p.height = block_height and p.kind = 0 and p.page = ${transactionPage('block_index')} and block_index >= 0 and ${HAS_BLOCK}`;

/** Transactions, from the pages or from the rows of `database.sql_rows`, and the ways to find them. */
export const TRANSACTIONS = `
create or replace view filled_transaction as
  select r.height, r.index, ${hex('r.hash')} as hash, r.code, r.error, r.signer, r.recipient,
    ${TYPE} as message_type, r.valid_until_height,
    (select t.bytes from (select ${transactionInPage('r.index')} as slot) wanted, committed_page p
      cross join lateral (${transactionsIn('(select wanted.slot as i) one')}) t
      where p.height = r.height and p.kind = 0 and p.page = ${transactionPage('r.index')}) as bytes,
    r.memo, r.max_fee, r.amount, r.fee, r.time, ${hex('r.payee')} as payee
  from tx_row r;

create or replace view unfilled_transaction as
  select h as height, t.index, ${detailsOf('t')}, t.payee, t.other_payees
  from ${heightsAbove('transactions_height')} cross join lateral (select * from block_transaction where height = h ${FENCE}) t;

create or replace view transaction_rows as
  select t.height, t.index, ${detailsOf('t')} from (select *, null::text[] as other_payees from filled_transaction union all select * from unfilled_transaction) t;

create or replace view v_sql_rows as
  select state, case when state <> 'off' then transactions_height end as height, (select latest from v_extent) as latest from sql_rows;

${switchedView('v_transactions')}

create or replace view v_messages as
  select height, index, time, hash, signer, code, message_type, message_json(message_type, ${messageIn('bytes')}) as message
  from v_transactions;

create or replace view v_batch_messages as
  select t.height, t.index, (m.number - 1)::integer as message_index, t.time, t.hash, t.signer, t.code, t.memo,
    m.item->>'type' as message_type, m.item->'value' as message
  from v_transactions t,
    jsonb_array_elements(message_json(t.message_type, ${messageIn('t.bytes')})->'messages') with ordinality m (item, number)
  where t.message_type = 'utility.MessageBatch';

create or replace function block_transactions(block_height bigint) returns setof v_transactions language sql stable begin atomic
  select t.height, t.index, ${detailsOf('t')} from block_transaction t where t.height = block_height;
end;

create or replace function transaction_at(block_height bigint, block_index integer) returns setof v_transactions
  language sql stable begin atomic
  select ${columns('s.time')} from committed_page p ${unpacked(ONE_SLOT)}
  where p.height = block_height and p.kind = 0 and p.page = ${transactionPage('block_index')} and block_index >= 0 and ${HAS_BLOCK};
end;

create or replace function created_ids(block_height bigint, block_index integer) returns text[] language sql stable begin atomic
  select string_to_array(case when t.code = 0 then t.error else '' end, ' ') from ${AT_POSITION};
end;

create or replace function transaction_by_hash(transaction_hash text) returns setof v_transactions
  language sql stable begin atomic
  select t.* from index_positions('\\x00'::bytea || substr(decode(transaction_hash, 'hex'), 1, 6), 0, ${ANY_HEIGHT}, null) l
  cross join lateral (select * from transaction_at(l.height, l.slot) ${FENCE}) t
  where t.hash = encode(decode(transaction_hash, 'hex'), 'hex') limit 1;
end;

-- The index leaves out the empty address, which stands for no signer or no recipient. The setting also prevents inlining, so
-- lookups of other addresses do not plan this scan.
create or replace function latest_unaddressed(most bigint) returns table (height bigint, index integer)
  language sql stable rows 1 set jit = off begin atomic
  select p.height, t.index from committed_page p cross join lateral (${transactionsIn(ALL_SLOTS)}) t
  where p.kind = 0 and '' in (t.signer, t.recipient) order by p.height desc, t.index desc limit most;
end;

-- The positions of the latest transactions that an address sent or received.
create or replace function latest_of(address text, most bigint) returns table (height bigint, index integer)
  language sql stable begin atomic
  select l.height, l.slot from index_positions(${addressKey('address')}, 0, ${ANY_HEIGHT}, most) l
  union all
  select * from latest_unaddressed(most) where decode(address, 'hex') = '';
end;

create or replace function latest_before(address text, before_height bigint, before_index integer, most bigint)
  returns table (height bigint, index integer) language sql stable begin atomic
  select * from index_positions_before(${addressKey('address')}, 0, before_height, before_index, most)
  where require_block(case when before_index = 0 then ${allowingNext('before_height')} else before_height end);
end;

-- The transactions that an address sent or received, in the order of the chain.
create or replace function transactions_of(address text) returns setof v_transactions language sql stable begin atomic
  select l.height, l.index, ${detailsOf('t')}
  from (select * from latest_of(address, null) order by height, index) l
  cross join lateral (select * from transaction_at(l.height, l.index) ${FENCE}) t;
end;

create or replace function latest_transactions(most bigint) returns table (height bigint, index integer)
  language sql stable begin atomic
  select p.height, p.page * ${PAGE_TRANSACTIONS} + i
  from (select c.height, c.page, c.items from committed_page c where c.kind = 0
    order by c.height desc, c.page desc limit most) p
  cross join lateral (select i from generate_series(${PAGE_TRANSACTIONS - 1}, 0, -1) i where i < p.items ${FENCE}) n
  limit most;
end;

-- Between these heights all pages are committed, because a commit deletes those of its rivals.
create or replace function transaction_count(most bigint) returns bigint language sql stable begin atomic
  select count(*) from (
    select from block_page p cross join lateral (select from ${ALL_SLOTS} where i < p.items ${FENCE}) n
    where p.kind = 0 and p.height between (select blocks_from from v_extent) and (select latest from v_extent)
    limit most) t;
end;
`;
