import { FENCE } from '../layout.ts';
import { latest, startsWith } from './state.ts';
import { PACKET_MESSAGES, UNRECORDED_CLOSE, UNRECORDED_RECEIPT, UNRECORDED_SEND } from './unrecorded-packets.ts';

const EVENT_COLUMNS =
  'height, timestamp_ms, hash, state, reason, timeout_ns, address, sender, receiver, memo, denom, path, amount';

const recorded = (condition: string): string => `
    select ${EVENT_COLUMNS} from packet_event r
    where r.channel_id = channel and r.sequence = packet_sequence and r.direction = packet_direction and ${condition}`;

/** What a packet says, and the types of those columns. Either of its events has them. */
const CONTENT = Object.entries({
  sender: 'text',
  receiver: 'text',
  denom: 'text',
  path: 'text',
  amount: 'numeric',
  memo: 'text',
  timeout_ns: 'numeric',
});

/** The columns of a transfer after those that identify it and its account. */
const DETAILS = Object.entries({
  state: 'text',
  reason: 'text',
  refunded: 'boolean',
  overdue: 'boolean',
  chain_id: 'text',
  counterparty_channel_id: 'text',
  ...Object.fromEntries(CONTENT),
  sent_height: 'bigint',
  sent_time: 'timestamptz',
  sent_hash: 'text',
  settled_height: 'bigint',
  settled_time: 'timestamptz',
  settled_hash: 'text',
});

const CHANNEL_PATH = `'ports/transfer/channels/' || channel`;
const TIP_NS = '(select b.timestamp_ms * 1000000::numeric from block b order by b.height desc limit 1)';

/** The packets that have a key in the state, as `channel_id` and `sequence` at these parts of the key. */
const keyed = (direction: string, tree: string, prefix: string, parts: readonly [number, number]): string => `
    select '${direction}' as direction, split_part(key, '/', ${parts[0]}) collate "default" as channel_id,
      split_part(key, '/', ${parts[1]})::numeric as sequence
    from ibc_value where tree = '${tree}' and ${startsWith('key', `'${prefix}'`)} and value is not null`;

/** Each IBC transfer from its start to its end, as far as this chain sees it. */
export const IBC_TRANSFERS = `
${PACKET_MESSAGES}

-- s is the event that sent the packet, and e the one that settled it. Each limit skips the derivation if a record exists.
create or replace function ibc_transfer(packet_direction text, channel text, packet_sequence numeric)
  returns table (direction text, channel_id text, sequence numeric, address text, ${DETAILS.map((column) => column.join(' ')).join(', ')})
  language sql stable rows 1 begin atomic
  select packet_direction, channel, packet_sequence, coalesce(s.address, e.address),
    coalesce(e.state, s.state, 'unknown'), coalesce(e.reason, ''),
    case when coalesce(e.state, s.state, 'unknown') <> 'unknown'
      then packet_direction = 'out' and coalesce(e.state, s.state) in ('refused', 'timed_out') end,
    e.state is null and coalesce(s.timeout_ns <= ${TIP_NS}, false),
    client.facts->>'chain_id', own.facts->>'counterparty_channel_id',
    ${CONTENT.map(([name]) => `coalesce(s.${name}, e.${name})`).join(', ')},
    s.height, to_timestamp(s.timestamp_ms / 1000.0), s.hash, e.height, to_timestamp(e.timestamp_ms / 1000.0), e.hash
  from (select) one
  left join lateral (${recorded(`r.state = 'pending'`)}
    union all ${UNRECORDED_SEND} where packet_direction = 'out' limit 1) s on true
  left join lateral (${recorded(`r.state <> 'pending'`)}
    union all ${UNRECORDED_CLOSE} where packet_direction = 'out'
    union all ${UNRECORDED_RECEIPT} where packet_direction = 'in' limit 1) e on true
  left join ${latest('ibc', `'channelEnds/' || ${CHANNEL_PATH}`)} own on true
  left join ${latest('ibc', `'connections/' || (own.facts->>'connection_id')`)} connection on true
  left join ${latest('ibc', `'clients/' || (connection.facts->>'client_id') || '/clientState'`)} client on true
  where s.state is not null or e.state is not null or packet_direction = 'out' and packet_sequence >= 1
    and packet_sequence < (select integer_at(n.value, 0, 8) from ${latest('ibc', `'nextSequenceSend/' || ${CHANNEL_PATH}`)} n);
end;

-- The earliest record of each packet.
create or replace view first_packet_event as
  select e.height, e.ordinal, e.direction, e.channel_id, e.sequence, e.address from packet_event e
  where e.direction = 'in' or e.state = 'pending' or (
    select true from packet_event s
    where s.channel_id = e.channel_id and s.sequence = e.sequence and s.direction = 'out' and s.state = 'pending' limit 1) is null;

create or replace view v_ibc_transfers as
  select e.direction, e.channel_id, e.sequence, e.address, ${DETAILS.map(([name]) => `t.${name}`).join(', ')}
  from first_packet_event e cross join lateral (select * from ibc_transfer(e.direction, e.channel_id, e.sequence) ${FENCE}) t
  union all
  select k.direction, k.channel_id, k.sequence, t.address, ${DETAILS.map(([name]) => `t.${name}`).join(', ')}
  from (${keyed('out', 'token', 'packet/', [2, 3])} union all ${keyed('in', 'ibc', 'acks/', [5, 7])}) k
  cross join lateral (select * from ibc_transfer(k.direction, k.channel_id, k.sequence) ${FENCE}) t
  where (select true from packet_event r
    where r.channel_id = k.channel_id and r.sequence = k.sequence and r.direction = k.direction limit 1) is null;
`;
