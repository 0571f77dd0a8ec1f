import { LENGTH_AT, PAGE_TRANSACTIONS, RECORD_BYTES, START_AT, VALID_UNTIL_AT } from '../../core/history/layout.ts';
import { SEND, timeAt } from '../schema/fragments.ts';
import { FENCE } from '../schema/layout.ts';
import { text } from '../schema/messages.ts';
import { COLUMNS_WITH_PAYEE, LOADED, unpacked } from '../schema/transaction-pages.ts';

/** The columns of `tx_row`, from those of `block_transaction`. */
export const ROW_COLUMNS = `height, time, valid_until_height, index, code, decode(hash, 'hex') as hash, signer, recipient,
    decode(payee, 'hex') as payee, nullif(message_type, ${SEND}) as message_type, error, memo, max_fee, amount, fee`;

const byteAt = (offset: string): string => `get_byte(d.data, ${offset})`;

/** A big-endian integer below 2^31 in the record at offset `at`. `integer_at` would go through text. */
const recordField = (offset: number, length: number): string =>
  Array.from({ length }, (_, n) => byteAt(`at + ${offset + n}`)).reduce((high, low) => `(${high} * 256 + ${low})`);

/** A plain transfer is stored without its type URL (`core/history/transaction-pages.ts`). */
const URL_BYTES = 39;
const SIGNATURE_FIELD_BYTES = 102;
/** The offsets of two tags from `start`, apart from the lengths of the message and the nonce before them. */
const NONCE_TAG = 2 - URL_BYTES;
const NETWORK_TAG = NONCE_TAG + 2 + SIGNATURE_FIELD_BYTES;

const MESSAGE_LENGTH = byteAt('start + 1');
const afterMessage = (offset: number): string => `start + ${MESSAGE_LENGTH} + ${offset}`;
const NONCE_LENGTH = byteAt(afterMessage(NONCE_TAG + 1));
const afterNonce = (offset: number): string => `${afterMessage(offset)} + ${NONCE_LENGTH}`;
const HEIGHT_LENGTH = `case ${[1, 2, 3, 4].map((bytes) => `when until < ${128 ** bytes} then ${bytes}`).join(' ')} else 5 end`;

/**
 * Where the memo and the maximum fee would start in a plain transfer that pays no fee for its size: after its nonce (tag
 * 18), signature, network ID (tag 34) and last valid height. Null for any other transaction. `size` includes the flag of
 * detailed content. Each case makes the offsets of the next safe to read.
 */
const MEMO_START = `case
    when size > 1024 or ${MESSAGE_LENGTH} > 127 or coalesce(until, 0) = 0 then null
    when ${byteAt(afterMessage(NONCE_TAG))} <> 18 or ${NONCE_LENGTH} > 127 then null
    when ${byteAt(afterNonce(NETWORK_TAG))} = 34
      then ${afterNonce(NETWORK_TAG + 3)} + ${byteAt(afterNonce(NETWORK_TAG + 1))} + ${HEIGHT_LENGTH} end`;

/** Where the memo (tag 50) ends. Null if its length takes two bytes. */
const FEE_START = `case when memo_start = stop then stop when ${byteAt('memo_start')} <> 50 then memo_start
    when ${byteAt('memo_start + 1')} < 128 then memo_start + 2 + ${byteAt('memo_start + 1')} end`;

/** A varint of this length fits a bigint. */
const MAX_FEE_BYTES = 9;

/** True if at most a maximum fee (tag 56) is left. If `signs_text` follows, the last byte but one is its tag, 64. */
const IS_USUAL = `case when fee_start = stop then true
    when stop - fee_start <= ${1 + MAX_FEE_BYTES} then ${byteAt('fee_start')} = 56 and ${byteAt('stop - 2')} <> 64 else false end`;

/** The varint of the maximum fee, from its nth byte on. */
function maxFeeFrom(n: number): string {
  const byte = byteAt(`fee_start + ${n}`);
  if (n === MAX_FEE_BYTES) return `${byte}::bigint`;
  return `(${byte} & 127) + case when fee_start + ${n + 1} < stop then 128 * (${maxFeeFrom(n + 1)}) else 0 end`;
}

const RECORDS = `(
    select at, ${recordField(START_AT, 4)} as start, ${recordField(LENGTH_AT, 2)} as size,
      case when substr(d.data, at + ${VALID_UNTIL_AT + 1}, 5) < '\\x0000000080' then ${recordField(VALID_UNTIL_AT + 4, 4)} end as until
    from (select generate_series(0, p.items * ${RECORD_BYTES} - 1, ${RECORD_BYTES}) as at) r ${FENCE}) r`;

const SLOTS = `
    select r.*, ${IS_USUAL} as is_usual from (
      select r.*, ${FEE_START} as fee_start from (
        select r.*, start + size - ${URL_BYTES} as stop, ${MEMO_START} as memo_start from ${RECORDS} ${FENCE}) r ${FENCE}) r`;

const USUAL_ROWS = `
    select p.height, b.time, until::bigint, p.page * ${PAGE_TRANSACTIONS} + at / ${RECORD_BYTES}, 0, substr(d.data, at + 1, 32),
      encode(substr(d.data, start + 9, 20), 'hex'), encode(substr(d.data, start + 31, 20), 'hex'), null::bytea, null::text, '',
      case when fee_start = memo_start then ''
        else ${text('substr(d.data, memo_start + 3, fee_start - memo_start - 2)')} end collate "default",
      case when fee_start < stop then (${maxFeeFrom(1)})::numeric end,
      encode(substr(d.data, start + 53, ${byteAt('start + 51')}), 'escape')::numeric, b.send_fee
    from slot where is_usual`;

const OTHER_ROWS = `
    select ${ROW_COLUMNS} from (
      select ${COLUMNS_WITH_PAYEE} from (select) one ${unpacked(`(select at / ${RECORD_BYTES} as i from slot where not is_usual) other`)}
      where exists (select from slot where not is_usual)) t`;

/**
 * The rows of `tx_row` for the blocks that a condition on `height` selects. They equal those of `block_transaction`, as
 * `db check` verifies, but the usual transfer is read straight from its page.
 */
export function transactionRows(blocks: string): string {
  return `select t.* from (
      select height, hash, fee_at('message_send_fee', height) as send_fee, ${timeAt('block.height')} as time
      from block where ${blocks} and transactions > 0 ${FENCE}) b
    cross join lateral (select * from block_page where height = b.height and block = b.hash and kind = 0 ${FENCE}) p
    cross join lateral ${LOADED}
    cross join lateral (with slot as (${SLOTS}) ${USUAL_ROWS} union all ${OTHER_ROWS}) t`;
}
