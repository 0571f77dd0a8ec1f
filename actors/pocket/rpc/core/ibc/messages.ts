import * as z from 'zod';
import { toHex } from '../../../chain/encoding/hex.ts';
import type { Packet } from '../../../chain/gen/ibc/channel_pb.ts';
import { type IbcMessage, packIbcMessage } from '../../../chain/ibc/messages.ts';
import { parseTransferData } from '../../../chain/ibc/packet.ts';
import type { IbcTransactionMessage } from '../../../chain/transactions/ibc-messages.ts';

/** The schemas and rendering of the IBC messages in transactions. */

const packet = z.strictObject({
  sequence: z.string(),
  source_channel: z.string(),
  destination_channel: z.string(),
  transfer: z
    .strictObject({ amount: z.string(), path: z.string(), sender: z.string(), receiver: z.string(), memo: z.string() })
    .nullable()
    .describe('The ICS-20 data, or null if it is invalid.'),
});

const innerMessage = z.strictObject({
  type_url: z.string().describe("ibc-go's type URL."),
  value: z.string().describe('The protobuf bytes, in hex.'),
  id: z.string().optional().describe('The existing client, connection or channel that it names.'),
  packet: packet.optional(),
});

export const ibcMessages = [
  z.strictObject({ messages: z.array(innerMessage), signer: z.string() }),
  z.strictObject({
    from_addr: z.string(),
    channel: z.string(),
    amount: z.string(),
    denom: z.string().describe('upokt, or the name of an IBC voucher.'),
    receiver: z.string().describe('An address on the other chain.'),
    timeout_ns: z.string().describe('Nanoseconds since 1970.'),
    memo: z.string(),
  }),
  z.strictObject({
    from_addr: z.string(),
    to_addr: z.string(),
    voucher: z
      .strictObject({ denom: z.string(), amount: z.string() })
      .describe('The message has no `amount` of its own, so that it cannot be mistaken for a payment in uPOKT.'),
  }),
] as const;

export function renderIbcMessage(message: IbcTransactionMessage): z.infer<(typeof ibcMessages)[number]> {
  if (message.type === 'utility.MessageIbc') {
    return { messages: message.messages.map(renderInner), signer: toHex(message.signer) };
  }
  if (message.type === 'utility.MessageVoucherSend') {
    const { from, to, denom, amount } = message;
    return { from_addr: toHex(from), to_addr: toHex(to), voucher: { denom, amount: String(amount) } };
  }
  const { from, channel, amount, denom, receiver, timeoutNs, memo } = message;
  return {
    from_addr: toHex(from),
    channel,
    amount: String(amount),
    denom,
    receiver,
    timeout_ns: String(timeoutNs),
    memo,
  };
}

function renderInner(message: IbcMessage): z.infer<typeof innerMessage> {
  const { typeUrl, value } = packIbcMessage(message);
  const id = idOf(message);
  return {
    type_url: typeUrl,
    value: toHex(value),
    ...(id !== null && { id }),
    ...('packet' in message && message.packet && { packet: renderPacket(message.packet) }),
  };
}

function idOf(message: IbcMessage): string | null {
  if ('clientId' in message) return message.clientId;
  if ('subjectClientId' in message) return message.subjectClientId;
  if ('connectionId' in message) return message.connectionId;
  return 'channelId' in message ? message.channelId : null;
}

function renderPacket({ sequence, sourceChannel, destinationChannel, data }: Packet): z.infer<typeof packet> {
  const parsed = parseTransferData(data);
  const transfer = parsed && {
    amount: String(parsed.amount),
    path: parsed.denom,
    sender: parsed.sender,
    receiver: parsed.receiver,
    memo: parsed.memo,
  };
  return {
    sequence: String(sequence),
    source_channel: sourceChannel,
    destination_channel: destinationChannel,
    transfer,
  };
}
