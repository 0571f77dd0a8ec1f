import { encodeUint64 } from '#chain/encoding/bigint.ts';
import {
  type Channel,
  type MsgChannelOpenAck,
  type MsgChannelOpenConfirm,
  type MsgChannelOpenInit,
  type MsgChannelOpenTry,
  Order,
  State,
} from '#chain/gen/ibc/channel_pb.ts';
import type { ConnectionEnd } from '#chain/gen/ibc/connection_pb.ts';
import { ICS20_VERSION } from '#chain/ibc/packet.ts';
import { type ChannelEnd, channelKey, nextSequenceSendKey, TRANSFER_PORT } from '#chain/ibc/paths.ts';
import type { IbcHeight } from '#chain/ibc/tendermint/height.ts';
import { decodeChannel, encodeChannel } from '#chain/ibc/values.ts';
import { activeClient } from './clients.ts';
import { openConnection } from './connections.ts';
import {
  createId,
  type IbcContext,
  requireCommitted,
  requireState,
  requireStored,
  requireSupported,
} from './context.ts';
import { counterpartyAt } from './counterparty.ts';

/** The channel handshake (ICS-04). */

export function channelOpenInit(context: IbcContext, { portId, channel }: MsgChannelOpenInit): void {
  // As in ibc-go, an empty version asks for the port's default.
  const end = checkNewChannel(portId, channel!, channel!.version || ICS20_VERSION, State.INIT);
  activeClient(context, connectionOf(context, end).clientId);
  createChannel(context, end);
}

export function channelOpenTry(context: IbcContext, message: MsgChannelOpenTry): void {
  const end = checkNewChannel(message.portId, message.channel!, message.counterpartyVersion, State.TRYOPEN);
  verifyMirror(context, end, '', State.INIT, message.proofHeight, message.proofInit);
  createChannel(context, end);
}

export function channelOpenAck(context: IbcContext, message: MsgChannelOpenAck): void {
  const before = channelIn(context, message, State.INIT);
  requireIcs20(message.counterpartyVersion);
  const counterparty = { ...before.counterparty!, channelId: message.counterpartyChannelId };
  const end = { ...before, counterparty, state: State.OPEN };
  verifyMirror(context, end, message.channelId, State.TRYOPEN, message.proofHeight, message.proofTry);
  context.store.ibc.set(channelKey(message), encodeChannel(end));
}

export function channelOpenConfirm(context: IbcContext, message: MsgChannelOpenConfirm): void {
  const end = { ...channelIn(context, message, State.TRYOPEN), state: State.OPEN };
  verifyMirror(context, end, message.channelId, State.OPEN, message.proofHeight, message.proofAck);
  context.store.ibc.set(channelKey(message), encodeChannel(end));
}

/** The other end and the connection of an open channel. @throws IBC_UNKNOWN, IBC_STATE */
export function openChannel(context: IbcContext, own: ChannelEnd): { other: ChannelEnd; connection: ConnectionEnd } {
  const end = channelIn(context, own, State.OPEN);
  return { other: end.counterparty!, connection: connectionOf(context, end) };
}

function channelIn(context: IbcContext, own: ChannelEnd, state: State): Channel {
  const key = channelKey(own);
  const end = decodeChannel(requireStored(context, key, `channel ${own.channelId} on port ${own.portId}`));
  requireState(own.channelId, end.state, state);
  requireCommitted(context, key, own.channelId);
  return end;
}

function connectionOf(context: IbcContext, { connectionHops }: Channel): ConnectionEnd {
  return openConnection(context, connectionHops[0]!);
}

/** @throws IBC_UNSUPPORTED, IBC_STATE */
function checkNewChannel(portId: string, channel: Channel, version: string, state: State): Channel {
  requireSupported(portId === TRANSFER_PORT, `the port ${TRANSFER_PORT}`);
  requireSupported(channel.ordering === Order.UNORDERED, 'unordered channels');
  requireSupported(channel.connectionHops.length === 1, 'channels of one hop');
  requireIcs20(version);
  requireState('The new channel', channel.state, state);
  return { ...channel, version };
}

function requireIcs20(version: string): void {
  requireSupported(version === ICS20_VERSION, `the channel version ${ICS20_VERSION}`);
}

function createChannel(context: IbcContext, end: Channel): void {
  const own = { portId: TRANSFER_PORT, channelId: createId(context, 'channel') };
  context.store.ibc.create(channelKey(own), encodeChannel(end));
  context.store.ibc.create(nextSequenceSendKey(own), encodeUint64(1n));
}

/** Verifies that the other chain has the mirror image of our end. @param channelId our ID, as far as it knows it */
function verifyMirror(
  context: IbcContext,
  end: Channel,
  channelId: string,
  state: State,
  height: IbcHeight | undefined,
  proof: Uint8Array,
): void {
  const connection = connectionOf(context, end);
  const mirror = encodeChannel({
    state,
    ordering: end.ordering,
    counterparty: { portId: TRANSFER_PORT, channelId },
    connectionHops: [connection.counterparty!.connectionId],
    version: end.version,
  });
  counterpartyAt(context, connection, height).verify(channelKey(end.counterparty!), mirror, proof);
}
