import { transactionsIn } from './016-page-views.ts';
import { AT_POSITION, COLUMNS, SIZE } from './020-ibc.ts';
import type { Migration } from './migration.ts';

const field = (bytes: string, number: number) => `protobuf_field(${bytes}, ${number})`;
const text = (bytes: string) => `convert_from(${bytes}, 'UTF8')`;

/** Read from a transaction's bytes, and only if a query selects them. */
const NEW_COLUMNS = `coalesce(${text(field('t.bytes', 6))}, '') collate "default" as memo,
    ${text(field('t.bytes', 7))}::numeric as max_fee,
    case when t.message_type = 'utility.MessageSend' then ${text(field(field(field('t.bytes', 1), 2), 3))}::numeric end as amount`;

/** Adds the memo, the maximum fee and the amount of a transfer to `v_transactions`. No stored row changes. */
export const memos: Migration = {
  version: 24,
  name: 'memos',
  sql: `
-- A field of a canonical message whose field numbers are below 16: its content, or the decimal digits of an integer.
create function protobuf_field(data bytea, wanted integer) returns bytea language plpgsql immutable strict parallel safe as $$
declare
  at integer := 0;
  tag integer;
  byte integer;
  value numeric;
  factor numeric;
begin
  while at + 1 < length(data) loop
    tag := get_byte(data, at);
    exit when tag >> 3 > wanted;
    byte := get_byte(data, at + 1);
    at := at + 2;
    value := byte & 127;
    factor := 128;
    while byte > 127 and at < length(data) loop
      byte := get_byte(data, at);
      at := at + 1;
      value := value + (byte & 127) * factor;
      factor := factor * 128;
    end loop;
    if tag & 7 = 0 then
      if tag >> 3 = wanted then return convert_to(value::text, 'UTF8'); end if;
    else
      exit when at + value > length(data);
      if tag >> 3 = wanted then return substr(data, at + 1, value::integer); end if;
      at := at + value;
    end if;
  end loop;
  return null;
end $$;

create or replace view v_transactions as
  select ${COLUMNS}, ${NEW_COLUMNS}
  from committed_page p cross join lateral (${transactionsIn('generate_series(0, 127) i', SIZE)}) t
  where p.kind = 0;

create or replace function transaction_at(block_height bigint, block_index integer) returns setof v_transactions
  language sql stable begin atomic
  select ${COLUMNS}, ${NEW_COLUMNS} from ${AT_POSITION};
end;

create or replace function transaction_by_hash(transaction_hash text) returns setof v_transactions
  language sql stable begin atomic
  select t.* from index_positions('\\x00'::bytea || substr(decode(transaction_hash, 'hex'), 1, 6), 0, ${2n ** 63n - 1n}, null) l
  cross join lateral (select * from transaction_at(l.height, l.slot) offset 0) t
  where t.hash = encode(decode(transaction_hash, 'hex'), 'hex') limit 1;
end;

create or replace function transactions_of(address text) returns setof v_transactions language sql stable begin atomic
  select l.height, l.index, t.hash, t.code, t.error, t.signer, t.recipient, t.message_type, t.valid_until_height, t.bytes,
    t.memo, t.max_fee, t.amount
  from (select * from latest_of(address, null) order by height, index) l
  cross join lateral (select * from transaction_at(l.height, l.index) offset 0) t;
end;
`,
};
