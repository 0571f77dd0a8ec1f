import {
  IS_DETAILED,
  IS_LONG,
  LONG_LENGTH_BYTES,
  PAGE_TRANSACTIONS,
  RECORD_BYTES,
  START_AT,
  VALID_UNTIL_AT,
} from '../../core/history/layout.ts';
import { SEND, timeAt } from './fragments.ts';
import { FENCE } from './layout.ts';
import { field, messageIn, text } from './messages.ts';

export const ALL_SLOTS = `generate_series(0, ${PAGE_TRANSACTIONS - 1}) i`;

/** Concatenation copies the value, so a page is fetched from its TOAST table once and not for each field. */
export const LOADED = `(select p.data || ''::bytea as data ${FENCE}) d`;

/** The length of a transaction in a page. `IS_LONG` stands for the 4 bytes before its content. */
const SIZE = `case when n.place & ${IS_LONG} < ${IS_LONG} then n.place & ${IS_LONG}
      else integer_at(d.data, (n.place >> 16)::integer - ${LONG_LENGTH_BYTES}, ${LONG_LENGTH_BYTES}) end`;

/** The transactions of page `p` whose numbers `i` the given relation lists. */
export const transactionsIn = (numbers: string): string => `
  select p.page * ${PAGE_TRANSACTIONS} + r.i as index, encode(substr(d.data, r.i * ${RECORD_BYTES} + 1, 32), 'hex') as hash,
    case when r.is_plain then 0 else integer_at(d.data, r.head, 4)::bit(32)::integer end as code,
    case when r.is_plain then '' else convert_from(substr(d.data, f.type_at + get_byte(d.data, r.head + 10),
      integer_at(d.data, r.head + 4, 4)::integer), 'UTF8') end collate "default" as error,
    encode(case when r.is_plain then substr(d.data, r.start + 9, 20)
      else substr(d.data, r.head + 12, get_byte(d.data, r.head + 8)) end, 'hex') as signer,
    encode(case when r.is_plain then substr(d.data, r.start + 31, 20)
      else substr(d.data, f.recipient_at, get_byte(d.data, r.head + 9)) end, 'hex') as recipient,
    case when r.is_plain then 'utility.MessageSend'
      else convert_from(substr(d.data, f.type_at, get_byte(d.data, r.head + 10)), 'UTF8') end collate "default" as message_type,
    integer_at(d.data, r.i * ${RECORD_BYTES} + ${VALID_UNTIL_AT}, 8) as valid_until_height,
    case when r.is_plain
      then overlay(substr(d.data, r.start + 1, r.size - 39) placing 'type.googleapis.com/utility.MessageSend'::bytea from 5 for 0)
      else substr(d.data, r.start + 1, r.size) end as bytes
  from ${LOADED}
  cross join lateral (
    select n.i, (n.place >> 16)::integer as start, (${SIZE})::integer as size, n.place & ${IS_DETAILED} = 0 as is_plain,
      ((n.place >> 16) + (${SIZE}))::integer as head
    from (select i, integer_at(d.data, i * ${RECORD_BYTES} + ${START_AT}, ${RECORD_BYTES - START_AT}) as place from ${numbers} where i < p.items ${FENCE}) n) r
  cross join lateral (
    select r.head + 12 + get_byte(d.data, r.head + 8) as recipient_at,
      r.head + 12 + get_byte(d.data, r.head + 8) + get_byte(d.data, r.head + 9) as type_at) f
  ${FENCE}`;

/** The stored columns of `v_transactions`. In a page, a successful transaction has its created IDs in place of an error. */
const COLUMNS = `p.height, t.index, t.hash, t.code, case when t.code = 0 then '' else t.error end as error, t.signer, t.recipient,
    t.message_type, t.valid_until_height, t.bytes`;

/** The columns of `v_transactions` after `height` and `index`. */
const DETAILS = 'hash code error signer recipient message_type valid_until_height bytes memo max_fee amount fee time';

export const detailsOf = (alias: string): string => DETAILS.replace(/\w+/g, `${alias}.$&`).replaceAll(' ', ', ');

const byteAt = (offset: string): string => `get_byte(t.bytes, least(${offset}, length(t.bytes) - 1))`;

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
export const columns = (time: string): string => `${COLUMNS},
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
export const unpacked = (numbers: string): string => `
  cross join lateral (select fee_at('message_send_fee', p.height) as send_fee, ${timeAt('p.height')} as time ${FENCE}) s
  cross join lateral (select t.*, ${IS_BARE} as is_bare from (${transactionsIn(numbers)}) t ${FENCE}) t`;

/** As `thirdPartiesOf`: the addresses in the receipt's `payee-` IDs, apart from the signer and the recipient. */
const PAYEES = `(case when t.code = 0 and t.error like '%payee-%' then array_remove(array_remove(
    string_to_array(ltrim(regexp_replace(' ' || t.error, ' (?!payee-)[^ ]*|payee-', '', 'g')), ' '), t.signer), t.recipient) end)`;

/** The columns of `block_transaction`. Table `tx_row` holds the first payee, and `payee_row` the others. */
export const COLUMNS_WITH_PAYEE = `${columns('s.time')}, ${PAYEES}[1] as payee, ${PAYEES}[2:] as other_payees`;

/** The query of `block_transaction`. A restored backup has an earlier form of that view until its first start. */
export const BLOCK_TRANSACTIONS = `select ${COLUMNS_WITH_PAYEE} from committed_page p ${unpacked(ALL_SLOTS)} where p.kind = 0`;

/** Unpacks the transactions of the pages. */
export const TRANSACTION_PAGES = `
-- The pages drive this one.
create or replace view block_transaction as
  ${BLOCK_TRANSACTIONS};

-- A join, so that a condition on the time can use its index. The planner would take an equality of the hashes for a rare match.
create or replace view transaction_pages as
  select ${columns('to_timestamp(b.timestamp_ms / 1000.0)')}
  from block_page p join block b on b.height = p.height and coalesce(b.hash = p.block, false) ${unpacked(ALL_SLOTS)} where p.kind = 0;
`;
