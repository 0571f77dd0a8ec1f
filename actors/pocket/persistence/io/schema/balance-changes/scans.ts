import {
  ADDRESS_KEY_BYTES,
  PAGE_BALANCES,
  PAGE_TRANSACTIONS,
  POSITION_AT,
  SLOTS,
  TRANSACTION_KIND,
} from '#actors/pocket/persistence/core/history/layout.ts';
import { BASE } from '../balances.ts';
import { addressKey, hex, IN_INDEX_ORDER, READY_SEGMENTS, SEND } from '../fragments.ts';
import {
  balanceOffset,
  balancePage,
  clampedSlot,
  FENCE,
  ITEM_POSITION,
  pairPosition,
  singlePosition,
  zeroBytes,
} from '../layout.ts';
import { LAST_PAGE } from '../lookups.ts';
import { columns, unpacked } from '../transaction-pages.ts';

const DIRECTIONS = [
  { isChosen: 'is_ascending', order: 'asc', from: '>=', to: '<=' },
  { isChosen: 'not is_ascending', order: 'desc', from: '<=', to: '>=' },
] as const;

const inEitherDirection = (query: (direction: (typeof DIRECTIONS)[number]) => string): string =>
  DIRECTIONS.map((direction) => `select * from (${query(direction)}) d where ${direction.isChosen}`).join(
    '\n  union all\n  ',
  );

/** Sorts the changes that the block itself causes after those of its transactions. */
const RECORDED = `(select *, case when index < 0 then block_index else index end as place from balance_change) c`;
const RECORDED_COLUMNS =
  'c.height, c.place, c.ordinal, c.timestamp_ms, c.address, c.reason, c.amount, c.counterparty, c.detail, c.burned, c.packet';

/**
 * What the API reads to list balance changes. Each scan begins at a position, includes it, and ends after `most` rows
 * or with the block `end_height`. A null address stands for all accounts.
 */
export const BALANCE_CHANGE_SCANS = `
-- The counterpart of index_positions_before for an address, oldest first. For balances, the position is the start of a block.
create or replace function index_positions_from(key bytea, kind integer, start_height bigint, start_slot integer, end_height bigint, most bigint)
  returns table (height bigint, slot integer) language sql stable begin atomic
  select f.height, f.slot
  from (
    select s.id, key || ${zeroBytes(POSITION_AT - ADDRESS_KEY_BYTES)} as padded, greatest(start_height, s.first_height) as first_height,
      case when start_height < s.first_height then 0 else ${clampedSlot('start_slot')} end as first_slot,
      least(end_height, s.last_height) + 1 as above
    from ${READY_SEGMENTS} s where s.last_height >= start_height and s.first_height <= end_height
    order by s.last_height ${FENCE}) s
  ${LAST_PAGE}
  cross join lateral (
    select ${ITEM_POSITION}
    from (values
      (${singlePosition('s.first_height', 's.first_slot')}, ${singlePosition('s.above')} - 1),
      (${pairPosition('s.first_height', 's.first_slot')},
        ${pairPosition('s.above')} - 1)) list (low, high)
    cross join lateral (
      with recursive walk (first, data) as (
        select s.padded || int8send(list.low), (select p.data from index_page p
          where p.segment = s.id and p.first <= s.padded || int8send(list.low) order by p.first desc limit 1)
        union all
        select n.first, n.data from walk w cross join lateral (
          select p.first, p.data from index_page p where p.segment = s.id and p.first > w.first order by p.first limit 1) n
        where n.first <= s.padded || int8send(list.high))
      select i.item from walk w
      cross join lateral (select item from page_positions(w.data, key, list.low, list.high) item order by 1) i
      where w.data is not null limit most) e
    where top.data is not null and list.low <= list.high order by 1, 2 limit most) f
  union all
  (select * from tail_positions(key, kind, end_height, ${SLOTS}) t
    where t.height >= start_height and (t.height, t.slot) >= (start_height, start_slot) order by 1, 2)
  limit most;
end;

-- The transactions (kind 0) or the changed balances (kind 1) of all accounts.
create or replace function scan_positions(wanted_kind integer, start_height bigint, start_slot integer, end_height bigint, is_ascending boolean, most bigint)
  returns table (height bigint, slot integer) language sql stable ${IN_INDEX_ORDER} begin atomic
  ${inEitherDirection(
    ({ order, from, to }) => `
    select p.height, slot
    from (
      select c.height, c.page * case wanted_kind when ${TRANSACTION_KIND} then ${PAGE_TRANSACTIONS} else ${PAGE_BALANCES} end as first, c.items from committed_page c
      where c.kind = wanted_kind and c.height ${from} start_height and c.height ${to} end_height
      order by c.height ${order}, c.page ${order} ${FENCE}) p,
      generate_series(${order === 'asc' ? 'p.first, p.first + p.items - 1' : 'p.first + p.items - 1, p.first, -1'}) slot
    where (p.height, slot) ${from} (start_height, start_slot) limit most`,
  )};
end;

-- The rows of balance_change. With an equality on the address, the planner could choose the primary key and read all accounts.
create or replace function scan_recorded_changes(wanted text, start_height bigint, start_index integer, start_ordinal integer,
  end_height bigint, is_ascending boolean, most bigint, block_index integer)
  returns table (height bigint, index integer, ordinal integer, timestamp_ms bigint, address text, reason text, amount numeric,
    counterparty text, detail text, burned numeric, packet text)
  language sql stable ${IN_INDEX_ORDER} begin atomic
  ${inEitherDirection(({ order, from, to }) => {
    const isReached = `c.height ${from} start_height and (c.height, c.place, c.ordinal) ${from} (start_height, start_index, start_ordinal)`;
    const byPosition = `c.height ${order}, c.place ${order}, c.ordinal ${order}`;
    return `
    (select ${RECORDED_COLUMNS} from ${RECORDED}
      where wanted is null and ${isReached} and c.height ${to} end_height order by ${byPosition} limit most)
    union all
    select * from (select ${RECORDED_COLUMNS} from ${RECORDED}
      where wanted is not null and c.address between wanted and wanted and ${isReached}
      order by c.address ${order}, ${byPosition} limit most) r
    where r.height ${to} end_height`;
  })};
end;

-- As transaction_at for several transactions of one page, which is read once.
create or replace function page_transactions(block_height bigint, block_page integer, slots integer[]) returns setof v_transactions
  language sql stable begin atomic
  select ${columns('s.time')} from committed_page p ${unpacked('unnest(slots) i')}
  where p.height = block_height and p.kind = 0 and p.page = block_page;
end;

-- Whether the page of a transaction has these bytes. That is far cheaper than unpacking its transactions.
create or replace function page_contains(block_height bigint, tx_index integer, wanted bytea) returns boolean
  language sql stable begin atomic
  select position(wanted in p.data) > 0 from committed_page p
  where p.height = block_height and p.kind = 0 and p.page = tx_index / ${PAGE_TRANSACTIONS};
end;

-- The balances with which the history begins, numbered by address. A page of a checkpoint has up to 90.
create or replace function scan_opening_balances(low bigint, high bigint, is_ascending boolean, most bigint)
  returns table (number bigint, address text, amount numeric) language sql stable begin atomic
  ${inEitherDirection(
    ({ order }) => `
    select b.* from (
      select * from (select c.first, row_number() over (order by c.first) - 1 as page from checkpoint_page c where c.height = ${BASE}) n
      where n.page between low / 90 and high / 90 order by n.page ${order} ${FENCE}) p
    cross join lateral (
      select p.page * 90 + i as number, ${hex('substr(c.data, i * 44 + 1, 20)')}, amount_of(substr(c.data, i * 44 + 21, 16)) as amount
      from checkpoint_page c, generate_series(0, length(c.data) / 44 - 1) i
      where c.height = ${BASE} and c.first = p.first order by i ${order} ${FENCE}) b
    where b.number between low and high and b.amount > 0 limit most`,
  )};
end;

-- As unrecorded_changes, for one changed balance of a block.
create or replace function unrecorded_change_at(at bigint, balance_slot integer) returns table (address text, amount numeric)
  language sql stable begin atomic
  select b.address, b.amount - coalesce((select l.amount from latest_balances_of(b.address, at - 1, 1) l), 0)
    - (select coalesce(sum(r.amount), 0) from balance_change r where r.address = b.address and r.height = at)
    - (select coalesce(sum(case when t.signer = b.address then -t.fee else 0 end
        + case when t.code = 0 then t.amount * ((t.recipient = b.address)::integer - (t.signer = b.address)::integer) else 0 end), 0)
      from index_positions_from(${addressKey('b.address')}, 0, at, 0, at, null) l
      cross join lateral (select * from transaction_at(l.height, l.slot) ${FENCE}) t where t.message_type = ${SEND})
  from (
    select ${hex('substr(item, 1, 20)')} as address, amount_of(substr(item, 21)) as amount
    from committed_page p, substr(p.data, ${balanceOffset('balance_slot')} + 1, length(p.data) / p.items) item
    where p.height = at and p.kind = 1 and p.page = ${balancePage('balance_slot')} ${FENCE}) b;
end;
`;
