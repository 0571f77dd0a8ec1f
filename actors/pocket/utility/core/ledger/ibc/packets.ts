import { create } from '@bufbuild/protobuf';
import { decodeUint64, encodeUint64 } from '#chain/encoding/bigint.ts';
import { equalBytes } from '#chain/encoding/hex.ts';
import {
  type MsgAcknowledgement,
  type MsgRecvPacket,
  type MsgTimeout,
  type Packet,
  PacketSchema,
} from '#chain/gen/ibc/channel_pb.ts';
import type { ConnectionEnd } from '#chain/gen/ibc/connection_pb.ts';
import {
  ackErrorOf,
  destinationOf,
  encodeAck,
  encodeTransferData,
  hasTimedOut,
  packetCommitment,
  sourceOf,
} from '#chain/ibc/packet.ts';
import {
  ackKey,
  type ChannelEnd,
  commitmentKey,
  nextSequenceSendKey,
  packetKey,
  receiptKey,
  TRANSFER_PORT,
} from '#chain/ibc/paths.ts';
import { heightOf } from '#chain/ibc/tendermint/height.ts';
import { toNs } from '#chain/ibc/tendermint/time.ts';
import { encodePacket, RECEIPT } from '#chain/ibc/values.ts';
import { cutNote, type PacketState, type TransferDirection } from '#chain/state/ibc-history.ts';
import type { MessageTransfer } from '#chain/transactions/messages.ts';
import { CodedError } from '#runtime/errors.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import { openChannel } from './channels.ts';
import { activeClient } from './clients.ts';
import type { IbcContext } from './context.ts';
import { counterpartyAt } from './counterparty.ts';
import { confirmTokens, packetTokens, receiveTokens, refundTokens, sendTokens } from './tokens.ts';

/** The packet lifecycle (ICS-04). A repeated message is a no-op, so several relayers can work at once. */

export function sendPacket(context: IbcContext, transfer: MessageTransfer): void {
  const { ibc, token } = context.store;
  const own = { portId: TRANSFER_PORT, channelId: transfer.channel };
  const { other, connection } = openChannel(context, own);
  const { state, newest } = activeClient(context, connection.clientId);
  const sequence = decodeUint64(ibc.get(nextSequenceSendKey(own))!);
  const packet = create(PacketSchema, {
    sequence,
    sourcePort: own.portId,
    sourceChannel: own.channelId,
    destinationPort: other.portId,
    destinationChannel: other.channelId,
    data: encodeTransferData(sendTokens(context, own, transfer)),
    timeoutHeight: {},
    timeoutTimestamp: transfer.timeoutNs,
  });
  if (hasTimedOut(packet, state.latestHeight!, toNs(newest.timestamp))) {
    throw new CodedError('IBC_TIMEOUT', 'The timeout has already passed on the other chain. Choose a later one.');
  }
  ibc.set(nextSequenceSendKey(own), encodeUint64(sequence + 1n));
  ibc.create(commitmentKey(own, sequence), packetCommitment(packet));
  token.create(packetKey(own.channelId, sequence), encodePacket(packet));
  context.created.push(`${own.channelId}/${sequence}`);
  logPacket(context, packet, 'out', 'pending');
}

export function receivePacket(context: IbcContext, message: MsgRecvPacket): void {
  const { store, rules, height, nowNs } = context;
  const packet = message.packet!;
  const [own, other] = [destinationOf(packet), sourceOf(packet)];
  const connection = connectionBetween(context, own, other);
  if (store.ibc.get(receiptKey(own, packet.sequence)) !== null) return;
  if (hasTimedOut(packet, heightOf(rules.networkId, height), nowNs)) {
    throw new CodedError('IBC_TIMEOUT', 'The packet has timed out. Send a MsgTimeout to the other chain.');
  }
  const counterparty = counterpartyAt(context, connection, message.proofHeight);
  counterparty.verify(commitmentKey(other, packet.sequence), packetCommitment(packet), message.proofCommitment);
  store.ibc.create(receiptKey(own, packet.sequence), RECEIPT);
  const refusal = receiveTokens(context, packet);
  // A rate limit has no code of its own: released relayers could not return it, and the refund would wait.
  const ack = encodeAck(refusal === 'IBC_RATE_LIMITED' ? 'IBC_AMOUNT_INVALID' : refusal);
  store.ibc.create(ackKey(own, packet.sequence), sha256(ack));
  logPacket(context, packet, 'in', refusal === null ? 'delivered' : 'refused', refusal ?? '');
}

export function acknowledgePacket(context: IbcContext, message: MsgAcknowledgement): void {
  const packet = message.packet!;
  const connection = closePacket(context, packet);
  if (connection === null) return;
  const key = ackKey(destinationOf(packet), packet.sequence);
  const counterparty = counterpartyAt(context, connection, message.proofHeight);
  counterparty.verify(key, sha256(message.acknowledgement), message.proofAcked);
  const error = ackErrorOf(message.acknowledgement);
  if (error === null) confirmTokens(context, packet);
  else refundTokens(context, packet);
  logPacket(context, packet, 'out', error === null ? 'delivered' : 'refused', error ?? '');
}

export function timeOutPacket(context: IbcContext, message: MsgTimeout): void {
  const packet = message.packet!;
  const connection = closePacket(context, packet);
  if (connection === null) return;
  const counterparty = counterpartyAt(context, connection, message.proofHeight);
  if (!hasTimedOut(packet, message.proofHeight!, counterparty.timeNs)) {
    throw new CodedError('IBC_TIMEOUT', 'The packet had not timed out at the proof height.');
  }
  counterparty.verify(receiptKey(destinationOf(packet), packet.sequence), null, message.proofUnreceived);
  refundTokens(context, packet);
  logPacket(context, packet, 'out', 'timed_out');
}

function logPacket(
  context: IbcContext,
  packet: Packet,
  direction: TransferDirection,
  state: PacketState,
  reason = '',
): void {
  context.store.log.addPacketEvent({
    index: context.accounts.transactionIndex,
    direction,
    channelId: direction === 'out' ? packet.sourceChannel : packet.destinationChannel,
    sequence: packet.sequence,
    state,
    reason: cutNote(reason),
    timeoutNs: packet.timeoutTimestamp,
    tokens: packetTokens(packet, direction, context.rules),
  });
}

/** Deletes a packet that this chain sent, and returns its connection. Null if the packet is not open. */
function closePacket(context: IbcContext, packet: Packet): ConnectionEnd | null {
  const { ibc, token } = context.store;
  const own = sourceOf(packet);
  const connection = connectionBetween(context, own, destinationOf(packet));
  const commitment = ibc.get(commitmentKey(own, packet.sequence));
  if (commitment === null) return null;
  if (!equalBytes(commitment, packetCommitment(packet))) {
    throw new CodedError('IBC_PACKET_INVALID', 'The data or timeout differs from that of the packet that was sent.');
  }
  ibc.set(commitmentKey(own, packet.sequence), null);
  token.set(packetKey(own.channelId, packet.sequence), null);
  return connection;
}

/** A commitment does not cover the ends that a packet names, so they are compared with the channel's. */
function connectionBetween(context: IbcContext, own: ChannelEnd, named: ChannelEnd): ConnectionEnd {
  const { other, connection } = openChannel(context, own);
  if (other.portId === named.portId && other.channelId === named.channelId) return connection;
  const text = `${own.channelId} leads to ${other.portId}/${other.channelId}, but the packet names another end.`;
  throw new CodedError('IBC_PACKET_INVALID', text);
}
