import type { IbcMessage } from '#chain/ibc/messages.ts';
import type { IbcTransactionMessage, MessageIbc } from '#chain/transactions/messages.ts';
import type { BlockState } from '../block-state.ts';
import { channelOpenAck, channelOpenConfirm, channelOpenInit, channelOpenTry } from './channels.ts';
import { createClient, recoverClient, updateClient } from './clients.ts';
import { connectionOpenAck, connectionOpenConfirm, connectionOpenInit, connectionOpenTry } from './connections.ts';
import { type IbcContext, ibcContextOf } from './context.ts';
import { acknowledgePacket, receivePacket, sendPacket, timeOutPacket } from './packets.ts';
import { sendVoucher } from './tokens.ts';

type Handler<M> = (context: IbcContext, message: M, signer: Uint8Array) => unknown;

const HANDLERS: { readonly [M in IbcMessage as M['$typeName']]: Handler<M> } = {
  'ibc.core.client.v1.MsgCreateClient': createClient,
  'ibc.core.client.v1.MsgUpdateClient': updateClient,
  'ibc.core.client.v1.MsgRecoverClient': recoverClient,
  'ibc.core.connection.v1.MsgConnectionOpenInit': connectionOpenInit,
  'ibc.core.connection.v1.MsgConnectionOpenTry': connectionOpenTry,
  'ibc.core.connection.v1.MsgConnectionOpenAck': connectionOpenAck,
  'ibc.core.connection.v1.MsgConnectionOpenConfirm': connectionOpenConfirm,
  'ibc.core.channel.v1.MsgChannelOpenInit': channelOpenInit,
  'ibc.core.channel.v1.MsgChannelOpenTry': channelOpenTry,
  'ibc.core.channel.v1.MsgChannelOpenAck': channelOpenAck,
  'ibc.core.channel.v1.MsgChannelOpenConfirm': channelOpenConfirm,
  'ibc.core.channel.v1.MsgRecvPacket': receivePacket,
  'ibc.core.channel.v1.MsgAcknowledgement': acknowledgePacket,
  'ibc.core.channel.v1.MsgTimeout': timeOutPacket,
};

/**
 * Open packets must be able to settle in a full state. Closing one frees more than its refund adds, and only
 * governance recovers clients. `updateClient` decides for itself which updates are exempt.
 */
const EXEMPT_FROM_GROWTH: ReadonlySet<IbcMessage['$typeName']> = new Set([
  'ibc.core.client.v1.MsgRecoverClient',
  'ibc.core.channel.v1.MsgAcknowledgement',
  'ibc.core.channel.v1.MsgTimeout',
]);

/**
 * Applies the message of an IBC transaction. If it throws, it has changed nothing.
 * @returns the IDs of the clients, connections, channels and packets that it created
 * @throws IBC_*, INSUFFICIENT_FUNDS, NOT_OWNER
 */
export function applyIbcMessage(state: BlockState, message: IbcTransactionMessage): string[] {
  const context = ibcContextOf(state);
  state.undoLog.atomically(() => {
    if (message.type === 'utility.MessageIbc') applyInner(context, message);
    else if (message.type === 'utility.MessageTransfer') sendPacket(context, message);
    else sendVoucher(context, message);
  });
  return context.created;
}

function applyInner(context: IbcContext, { messages, signer }: MessageIbc): void {
  for (const message of messages) {
    const handle = HANDLERS[message.$typeName] as Handler<IbcMessage>;
    const apply = (): unknown => handle(context, message, signer);
    const result = EXEMPT_FROM_GROWTH.has(message.$typeName) ? context.undoLog.exempt(apply) : apply();
    // The next messages would fail on the frozen client, and so undo the freeze.
    if (result === 'frozen') return;
  }
}
