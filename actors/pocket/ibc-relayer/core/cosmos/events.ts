/** Reads ibc-go's events. One transaction may have events of many channels, and malformed ones are skipped. */
import { create } from '@bufbuild/protobuf';
import * as z from 'zod';
import { type Packet, PacketSchema } from '#chain/gen/ibc/channel_pb.ts';
import { ID_FORMATS } from '../../config.ts';
import type { CreatedIds } from '../chain.ts';
import { hexBytes, uint64 } from '../untrusted.ts';
import type { CometEvent } from './comet-json.ts';

const sendPacket = z.object({
  packet_sequence: uint64,
  packet_src_port: z.string(),
  packet_src_channel: z.string(),
  packet_dst_port: z.string(),
  packet_dst_channel: z.string(),
  packet_data_hex: hexBytes,
  packet_timeout_height: z
    .string()
    .transform((text) => text.split('-'))
    .pipe(z.tuple([uint64, uint64])),
  packet_timeout_timestamp: uint64,
});

const writeAcknowledgement = z.object({
  packet_sequence: uint64,
  packet_dst_channel: z.string(),
  packet_ack_hex: hexBytes,
});

function select<T>(events: readonly CometEvent[], types: readonly string[], schema: z.ZodType<T>): T[] {
  return events.flatMap(({ type, attributes }) => (types.includes(type) && schema.safeParse(attributes).data) || []);
}

export function sentPackets(events: readonly CometEvent[], channel: string): Packet[] {
  return select(events, ['send_packet'], sendPacket)
    .filter((sent) => sent.packet_src_channel === channel)
    .map((sent) =>
      create(PacketSchema, {
        sequence: sent.packet_sequence,
        sourcePort: sent.packet_src_port,
        sourceChannel: sent.packet_src_channel,
        destinationPort: sent.packet_dst_port,
        destinationChannel: sent.packet_dst_channel,
        data: sent.packet_data_hex,
        timeoutHeight: { revisionNumber: sent.packet_timeout_height[0], revisionHeight: sent.packet_timeout_height[1] },
        timeoutTimestamp: sent.packet_timeout_timestamp,
      }),
    );
}

export function writtenAcknowledgements(
  events: readonly CometEvent[],
  channel: string,
  sequence: bigint,
): Uint8Array[] {
  return select(events, ['write_acknowledgement'], writeAcknowledgement)
    .filter((written) => written.packet_dst_channel === channel && written.packet_sequence === sequence)
    .map((written) => written.packet_ack_hex);
}

export function createdIds(events: readonly CometEvent[]): CreatedIds {
  const find = (kind: keyof CreatedIds, types: readonly string[]): string | undefined => {
    const key = `${kind}_id`;
    return select(events, types, z.object({ [key]: z.string().regex(ID_FORMATS[kind]) }))[0]?.[key];
  };
  return {
    client: find('client', ['create_client']),
    connection: find('connection', ['connection_open_init', 'connection_open_try']),
    channel: find('channel', ['channel_open_init', 'channel_open_try']),
  };
}
