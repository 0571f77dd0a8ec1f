import type { Migration } from './migration.ts';

/**
 * The protobuf types of all messages, with `number:name:kind` for each field. A new type or field needs a migration
 * that replaces `message_json`. Only `Packed` content is decoded, because the chain has validated it. An `Any` may hold
 * anything.
 */
const FORMATS = `
utility.MessageChangeParameter 1:signer:bytes 3:name:string 5:value:string
utility.MessageDaoTreasury 1:signer:bytes 2:action:string 3:to_address:bytes 4:amount:string
utility.MessageFeature 1:signer:bytes 2:name:string 3:enabled:bool 4:height:uint
utility.MessageUpgrade 1:signer:bytes 2:version:uint 3:height:uint
utility.MessageGroupApprove 1:signer:bytes 2:message:Packed 3:proposal:uint
utility.MessageGroupCreate 1:signer:bytes 2:policy:GroupPolicy 3:salt:uint
utility.MessageGroupExecute 1:signer:bytes 2:message:Packed 3:proposal:uint
utility.MessageGroupPropose 1:signer:bytes 2:message:Packed
utility.MessageGroupRevoke 1:signer:bytes 2:message:Packed 3:proposal:uint
utility.MessageGroupUpdate 1:signer:bytes 2:policy:GroupPolicy
utility.MessageClaim 1:servicer:bytes 2:application:bytes 3:service:string 4:session_height:uint 5:root:bytes 6:signer:bytes
utility.MessageDelegate 1:application:bytes 2:gateway:bytes 3:signer:bytes
utility.MessageDoubleSign 1:first:Statement 2:second:Statement 3:address:bytes
utility.MessageEditStake 1:actor_type:actor 2:address:bytes 3:chains:string[] 4:amount:string 5:service_url:string 6:signer:bytes
  7:geo_zone:string
utility.MessageFalseCheckpoint 1:vote:CheckpointVote
utility.MessagePause 1:actor_type:actor 2:address:bytes 3:signer:bytes
utility.MessageProof 1:servicer:bytes 2:application:bytes 3:service:string 4:session_height:uint 5:vrf_proof:bytes 6:record:bytes
  7:path:TrieProof 8:signer:bytes
utility.MessageSend 1:from_address:bytes 2:to_address:bytes 3:amount:string
utility.MessageStake 1:actor_type:actor 2:public_key:bytes 3:chains:string[] 4:amount:string 5:service_url:string
  6:output_address:bytes 7:signer:bytes 8:geo_zone:string
utility.MessageUndelegate 1:application:bytes 2:gateway:bytes 3:signer:bytes
utility.MessageUnpause 1:actor_type:actor 2:address:bytes 3:signer:bytes
utility.MessageUnstake 1:actor_type:actor 2:address:bytes 3:signer:bytes
utility.MessageReportProof 1:fisherman:bytes 2:servicer:bytes 3:application:bytes 4:service:string 5:session_height:uint
  6:record:bytes 7:path:bytes[] 8:signer:bytes
utility.MessageReport 1:fisherman:bytes 2:servicer:bytes 3:application:bytes 4:service:string 5:session_height:uint 6:samples:uint
  7:answered:uint 8:correct:uint 9:latency_p50_ms:uint 10:latency_p90_ms:uint 11:root:bytes 12:signer:bytes
utility.MessageRevenueShare 1:servicer:bytes 2:shares:RevenueShare[] 3:signer:bytes
utility.MessageService 1:id:string 2:name:string 3:compute_units:uint 4:methods:MethodUnits[] 5:signer:bytes
ibc.core.channel.v1.MsgAcknowledgement 1:packet:Packet 2:acknowledgement:bytes 3:proof_acked:bytes 4:proof_height:Height
  5:signer:string
ibc.core.channel.v1.MsgChannelOpenAck 1:port_id:string 2:channel_id:string 3:counterparty_channel_id:string
  4:counterparty_version:string 5:proof_try:bytes 6:proof_height:Height 7:signer:string
ibc.core.channel.v1.MsgChannelOpenConfirm 1:port_id:string 2:channel_id:string 3:proof_ack:bytes 4:proof_height:Height
  5:signer:string
ibc.core.channel.v1.MsgChannelOpenInit 1:port_id:string 2:channel:Channel 3:signer:string
ibc.core.channel.v1.MsgChannelOpenTry 1:port_id:string 3:channel:Channel 4:counterparty_version:string 5:proof_init:bytes
  6:proof_height:Height 7:signer:string
ibc.core.channel.v1.MsgRecvPacket 1:packet:Packet 2:proof_commitment:bytes 3:proof_height:Height 4:signer:string
ibc.core.channel.v1.MsgTimeout 1:packet:Packet 2:proof_unreceived:bytes 3:proof_height:Height 4:next_sequence_recv:uint
  5:signer:string
ibc.core.client.v1.MsgCreateClient 1:client_state:Any 2:consensus_state:Any 3:signer:string
ibc.core.client.v1.MsgRecoverClient 1:subject_client_id:string 2:substitute_client_id:string 3:signer:string
ibc.core.client.v1.MsgUpdateClient 1:client_id:string 2:client_message:Any 3:signer:string
ibc.core.connection.v1.MsgConnectionOpenAck 1:connection_id:string 2:counterparty_connection_id:string 3:version:Version
  5:proof_height:Height 6:proof_try:bytes 9:consensus_height:Height 10:signer:string
ibc.core.connection.v1.MsgConnectionOpenConfirm 1:connection_id:string 2:proof_ack:bytes 3:proof_height:Height 4:signer:string
ibc.core.connection.v1.MsgConnectionOpenInit 1:client_id:string 2:counterparty:ConnectionEnd 3:version:Version 4:delay_period:uint
  5:signer:string
ibc.core.connection.v1.MsgConnectionOpenTry 1:client_id:string 4:counterparty:ConnectionEnd 5:delay_period:uint
  6:counterparty_versions:Version[] 7:proof_height:Height 8:proof_init:bytes 11:consensus_height:Height 12:signer:string
utility.MessageIbc 1:messages:Packed[] 2:signer:bytes
utility.MessageTransfer 1:from:bytes 2:channel:string 3:denom:string 4:amount:string 5:receiver:string 6:timeout_ns:uint
  7:memo:string
utility.MessageRateLimit 1:signer:bytes 2:channel:string 3:denom:string 4:max_inflow:string 5:max_outflow:string 6:window_ms:uint
utility.MessageVoucherSend 1:from:bytes 2:to:bytes 3:denom:string 4:amount:string
GroupPolicy 1:members:bytes[] 2:threshold:uint 3:delay_blocks:uint 4:voting_blocks:uint
Statement 1:type:uint 2:height:uint 3:round:uint 4:step:uint 5:block_hash:bytes 6:justify_hash:bytes 7:signature:bytes
CheckpointVote 1:height:int 2:address:bytes 3:signature:bytes 4:round:int 5:header_hash:bytes 6:part_count:uint 7:parts_hash:bytes
  8:seconds:int 9:nanos:int
TrieProof 1:side_nodes:bytes[] 2:non_membership_leaf:bytes 3:bit_mask:bytes 4:num_side_nodes:uint
RevenueShare 1:address:bytes 2:basis_points:uint
MethodUnits 1:name:string 2:units:uint
Packet 1:sequence:uint 2:source_port:string 3:source_channel:string 4:destination_port:string 5:destination_channel:string
  6:data:bytes 7:timeout_height:Height 8:timeout_timestamp:uint
Height 1:revision_number:uint 2:revision_height:uint
Channel 1:state:uint 2:ordering:uint 3:counterparty:ChannelEnd 4:connection_hops:string[] 5:version:string
Version 1:identifier:string 2:features:string[]
ConnectionEnd 1:client_id:string 2:connection_id:string 3:prefix:MerklePrefix
ChannelEnd 1:port_id:string 2:channel_id:string
MerklePrefix 1:key_prefix:bytes
Any 1:type_url:string 2:value:bytes
Packed 1:type:string 2:value:packed`;

const DEFAULTS: Readonly<Record<string, unknown>> = { bytes: '', string: '', uint: 0, int: 0, bool: false };

/** By type: the JSON of an empty message, and the name and kind of each field by its number. */
function formatsJson(): string {
  const formats = FORMATS.trim()
    .split(/\n(?! )/)
    .map((line) => {
      const [type, ...listed] = line.split(/\s+/);
      const fields = listed.map((field) => field.split(':') as [string, string, string]);
      const empty = fields.map(([, name, kind]) => [name, kind.endsWith('[]') ? [] : (DEFAULTS[kind] ?? null)]);
      const numbered = fields.map(([number, name, kind]) => [number, [name, kind.replace('[]', '')]]);
      return [type, { empty: Object.fromEntries(empty), ...Object.fromEntries(numbered) }];
    });
  return JSON.stringify(Object.fromEntries(formats));
}

/** Decodes messages at query time. Nothing is stored, so it covers all earlier blocks and costs a commit nothing. */
export const messages: Migration = {
  version: 25,
  name: 'messages',
  sql: `
-- A canonical message as JSON, or null if its type is unknown. Nested messages wait in a queue: a function cannot call itself
-- by name for a reader, which has no access to this schema.
create function message_json(message_type text, data bytea) returns jsonb language plpgsql immutable strict parallel safe cost 1000 as $$
declare
  formats constant jsonb := '${formatsJson()}';
  types text[] := array[message_type];
  contents bytea[] := array[data];
  paths text[] := array[''];
  n integer := 0;
  at integer;
  tag integer;
  byte integer;
  number numeric;
  factor numeric;
  content bytea;
  name text;
  kind text;
  place text;
  value jsonb;
  object jsonb;
  result jsonb;
begin
  if not formats ? message_type then return null; end if;
  while n < cardinality(types) loop
    n := n + 1;
    data := contents[n];
    object := formats #> array[types[n], 'empty'];
    at := 0;
    while at < length(data) loop
      tag := get_byte(data, at);
      at := at + 1;
      number := 0;
      factor := 1;
      loop
        byte := get_byte(data, at);
        at := at + 1;
        number := number + (byte & 127) * factor;
        factor := factor * 128;
        exit when byte < 128;
      end loop;
      if tag & 7 = 2 then
        content := substr(data, at + 1, number::integer);
        at := at + length(content);
      end if;
      name := formats #>> array[types[n], (tag >> 3)::text, '0'];
      kind := formats #>> array[types[n], (tag >> 3)::text, '1'];
      continue when name is null;
      if kind = 'packed' then kind := ltrim(object->>'type', '/'); end if;
      -- Text cannot hold a zero byte.
      if kind = 'string' and position('\\x00'::bytea in content) > 0 then
        content := decode(replace(regexp_replace(encode(content, 'hex'), '..', '\\& ', 'g'), '00 ', 'efbfbd'), 'hex');
      end if;
      value := case kind
        when 'string' then to_jsonb(convert_from(content, 'UTF8'))
        when 'uint' then to_jsonb(number)
        when 'int' then to_jsonb(case when number < ${2n ** 63n} then number else number - ${2n ** 64n} end)
        when 'bool' then to_jsonb(number <> 0)
        when 'actor' then to_jsonb((array['application', 'servicer', 'fisherman', 'validator', 'gateway'])[number::integer])
        else to_jsonb(encode(content, 'hex')) end;
      place := name;
      if jsonb_typeof(object->name) = 'array' then
        place := name || ' ' || jsonb_array_length(object->name);
        value := object->name || value;
      end if;
      object := object || jsonb_build_object(name, value);
      if formats ? kind then
        types := types || kind;
        contents := contents || content;
        paths := paths || ltrim(paths[n] || ' ' || place);
      end if;
    end loop;
    result := case when n = 1 then object else jsonb_set(result, string_to_array(paths[n], ' '), object) end;
  end loop;
  return result;
end $$;
`,
};
