import { createHash } from 'node:crypto';
import { ACK_ERRORS, type AckError, encodeAck, NATIVE_DENOM } from '#chain/ibc/packet.ts';
import { MAX_NOTE_CHARACTERS } from '#chain/state/ibc-history.ts';
import { SEND } from '../fragments.ts';
import { FENCE } from '../layout.ts';
import { field, messageIn, text } from '../messages.ts';
import { NATIVE_PATH } from './state.ts';

/**
 * Derives the events of a packet that table `packet_event` lacks, because an earlier release stored its block or the
 * block was pruned. The state says in which block it changed, and that block's transactions say the rest.
 */

const ackHash = (error: AckError | null): string =>
  `'\\x${createHash('sha256').update(encodeAck(error)).digest('hex')}'::bytea`;

const cut = (value: string): string => `left(${value}, ${MAX_NOTE_CHARACTERS})`;

/** The state `v` of a key, with the block `b` that wrote it. A row at the base of the history has no such block. */
const written = (tree: string, key: string, condition: string): string => `(
      select height, value, facts from ibc_value where tree = '${tree}' and key = ${key} and ${condition} limit 1) v
    left join block b on b.height = v.height and v.height > (select state_from from v_extent)`;

const PACKET_ID = `channel || '/' || packet_sequence`;
const PACKET_KEY = `'packet/' || ${PACKET_ID}`;
const ACK_KEY = `'acks/ports/transfer/channels/' || channel || '/sequences/' || packet_sequence`;

const message = (kind: string): string =>
  `left join lateral packet_message(b.height, '${kind}', ${PACKET_ID}) m on true`;

/** These three have the columns of `EVENT_COLUMNS`, for the parameters of `ibc_transfer`. */
export const UNRECORDED_SEND = `
    select b.height, b.timestamp_ms, m.hash, 'pending', '', (v.facts->>'timeout_ns')::numeric, v.facts->>'sender',
      v.facts->>'sender', ${cut(`v.facts->>'receiver'`)}, ${cut(`v.facts->>'memo'`)}, v.facts->>'denom', v.facts->>'path',
      (v.facts->>'amount')::numeric
    from ${written('token', PACKET_KEY, 'value is not null')} ${message('send')}`;

export const UNRECORDED_CLOSE = `
    select b.height, b.timestamp_ms, m.hash,
      case when m.hash is null then 'unknown' when m.acknowledgement is null then 'timed_out'
        when packet_json(m.acknowledgement)->>'error' is null then 'delivered' else 'refused' end,
      coalesce(${cut(`packet_json(m.acknowledgement)->>'error'`)}, ''), null, null, null, null, null, null, null, null
    from ${written('token', PACKET_KEY, 'value is null')} ${message('close')}`;

const THEIR_PREFIX = `${text(field('m.packet', 2))} || '/' || ${text(field('m.packet', 3))} || '/'`;

export const UNRECORDED_RECEIPT = `
    select b.height, b.timestamp_ms, m.hash, case when r.reason = '' then 'delivered' else 'refused' end, r.reason,
      case when m.hash is not null then coalesce(${text(field('m.packet', 8))}::numeric, 0) end,
      case when r.reason <> 'IBC_RECEIVER_INVALID' then address_hex(r.data->>'receiver') end,
      ${cut(`r.data->>'sender'`)}, ${cut(`r.data->>'receiver'`)},
      case when r.data is not null then ${cut(`coalesce(r.data->>'memo', '')`)} end,
      case when p.path = ${NATIVE_PATH} then '${NATIVE_DENOM}'
        else 'ibc/' || upper(encode(sha256(convert_to(p.path, 'UTF8')), 'hex')) end,
      p.path, (r.data->>'amount')::numeric
    from ${written('ibc', ACK_KEY, 'value is not null')} ${message('receive')}
    cross join lateral (
      select case v.value ${ACK_ERRORS.map((error) => `when ${ackHash(error)} then '${error}'`).join(' ')} else '' end as reason,
        case when v.value <> ${ackHash('IBC_DATA_INVALID')} then packet_json(${field('m.packet', 6)}) end as data ${FENCE}) r
    cross join lateral (
      select case when starts_with(r.data->>'denom', ${THEIR_PREFIX}) then substr(r.data->>'denom', length(${THEIR_PREFIX}) + 1)
        else 'transfer/' || channel || '/' || (r.data->>'denom') end as path) p`;

const TYPE_URL = '/ibc.core.channel.v1.Msg';

export const PACKET_MESSAGES = `
-- The items of a repeated field 1 in a canonical message.
create or replace function protobuf_list(data bytea) returns setof bytea language plpgsql immutable strict parallel safe rows 3 as $$
declare
  at integer := 0;
  byte integer;
  size integer;
  shift integer;
begin
  while at < length(data) and get_byte(data, at) = 10 loop
    size := 0;
    shift := 0;
    loop
      at := at + 1;
      byte := get_byte(data, at);
      size := size + ((byte & 127) << shift);
      shift := shift + 7;
      exit when byte < 128;
    end loop;
    return next substr(data, at + 2, size);
    at := at + 1 + size;
  end loop;
end $$;

-- JSON that the ledger has accepted. PostgreSQL cannot read the escapes of NUL and of half a surrogate pair.
create or replace function packet_json(data bytea) returns json language sql stable strict parallel safe
  return regexp_replace(convert_from(data, 'UTF8'), '\\\\u(0000|[dD][89a-fA-F][0-9a-fA-F]{2})', '\\\\ufffd', 'g')::json;

-- The first transaction of a block that sent, received or closed a packet. The ledger skips a repeated message without
-- checking it, so there is no row if the block's messages disagree. Being strict, it costs nothing without a block.
create or replace function packet_message(at bigint, kind text, packet_id text)
  returns table (hash text, packet bytea, acknowledgement bytea) language sql stable strict security definer rows 1 set jit = off begin atomic
  with successful as materialized (
    select t.index, t.hash, t.message_type, t.bytes from block_transactions(at) t where t.code = 0 and t.message_type <> ${SEND}),
  found as (
    select t.index, t.hash, null::bytea as packet, null::bytea as acknowledgement from successful t
    where kind = 'send' and t.message_type <> 'utility.MessageIbc' and packet_id = any (created_ids(at, t.index))
    union all
    select t.index, t.hash, m.packet, case when m.type = '${TYPE_URL}Acknowledgement' then ${field('m.value', 2)} end
    from (select * from successful where kind <> 'send' and message_type = 'utility.MessageIbc' ${FENCE}) t
    cross join lateral (
      select *, ${field('a.value', 1)} as packet from (
        select ${text(field('item', 1))} as type, ${field('item', 2)} as value from protobuf_list(${messageIn('t.bytes')}) item ${FENCE}) a
      where case when kind = 'receive' then a.type = '${TYPE_URL}RecvPacket'
        else a.type in ('${TYPE_URL}Acknowledgement', '${TYPE_URL}Timeout') end ${FENCE}) m
    where ${text(`protobuf_field(m.packet, case when kind = 'receive' then 5 else 3 end)`)} || '/' || ${text(field('m.packet', 1))} = packet_id)
  select f.hash, f.packet, f.acknowledgement from found f
  where (select count(*) from (select distinct o.packet, o.acknowledgement from found o) forms) = 1
  order by f.index limit 1;
end;
`;
