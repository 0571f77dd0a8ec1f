import { toHex } from '#chain/encoding/hex.ts';
import type { MsgAcknowledgement, MsgRecvPacket, MsgTimeout } from '#chain/gen/ibc/channel_pb.ts';
import { HeaderSchema } from '#chain/gen/ibc/tendermint_pb.ts';
import type { IbcKey } from '#chain/ibc/entries.ts';
import { type IbcMessage, unpack } from '#chain/ibc/messages.ts';
import { destinationOf, NATIVE_DENOM, sourceOf } from '#chain/ibc/packet.ts';
import {
  balanceKey,
  channelKey,
  commitmentKey,
  denomKey,
  escrowKey,
  ID_KINDS,
  type IdKind,
  nextSequenceSendKey,
  rateLimitKey,
  receiptKey,
  TRANSFER_PORT,
} from '#chain/ibc/paths.ts';
import type { IbcHeight } from '#chain/ibc/tendermint/height.ts';
import type { IbcTransactionMessage, MessageRateLimit } from '#chain/transactions/messages.ts';
import type { LedgerRules } from '../rules.ts';
import { incomingMovement, type Movement, outgoingMovement } from './tokens.ts';

/** The state that one message names. Its handler reads only this, and what a channel, connection or client leads to. */
export interface Reach {
  readonly keys?: readonly IbcKey[];
  /** The hex address of an account whose uPOKT it may change, apart from the payer's. */
  readonly account?: string | undefined;
  /** Its way to a client begins at one of these three. */
  readonly channelKey?: string;
  readonly connectionId?: string;
  readonly clientId?: string;
  /** The consensus state that it relies on. */
  readonly height?: IbcHeight | undefined;
  /** The height of the header in an update. */
  readonly newHeight?: bigint | undefined;
  /** The client that it may put in place of another. */
  readonly isSubstitute?: boolean;
}

/** The messages that read the IBC state. */
export type ReachingMessage = IbcTransactionMessage | MessageRateLimit;

/** @param canRecover whether the signer may recover clients */
export function reachOf(message: ReachingMessage, rules: LedgerRules, canRecover: boolean): Reach[] {
  if (message.type === 'utility.MessageIbc')
    return message.messages.flatMap((inner) => reachOfInner(inner, rules, canRecover));
  const { denom } = message;
  if (message.type === 'utility.MessageRateLimit') {
    const end = { portId: TRANSFER_PORT, channelId: message.channel };
    const ofChannel = [channelKey(end), nextSequenceSendKey(end)].map(ibcKey);
    return [{ keys: [...ofChannel, ...tokenKeys([rateLimitKey(end.channelId, denom)])] }];
  }
  const account = toHex(message.from);
  if (message.type === 'utility.MessageVoucherSend') {
    return [{ keys: tokenKeys([balanceKey(account, denom), balanceKey(toHex(message.to), denom)]) }];
  }
  const own = { portId: TRANSFER_PORT, channelId: message.channel };
  const tokens = movementKeys({ account, channelId: own.channelId, denom });
  return [{ keys: [ibcKey(nextSequenceSendKey(own)), ...tokens], channelKey: channelKey(own) }];
}

function reachOfInner(message: IbcMessage, rules: LedgerRules, canRecover: boolean): Reach | Reach[] {
  switch (message.$typeName) {
    case 'ibc.core.client.v1.MsgCreateClient':
      return { keys: counterKeys('client') };
    case 'ibc.core.client.v1.MsgUpdateClient': {
      const update = unpack(HeaderSchema, message.clientMessage);
      const newHeight = update?.signedHeader?.header?.height ?? 0n;
      return { clientId: message.clientId, height: update?.trustedHeight, ...(newHeight > 0n && { newHeight }) };
    }
    case 'ibc.core.client.v1.MsgRecoverClient':
      if (!canRecover) return [];
      return [{ clientId: message.subjectClientId }, { clientId: message.substituteClientId, isSubstitute: true }];
    case 'ibc.core.connection.v1.MsgConnectionOpenInit':
      return { keys: counterKeys('connection'), clientId: message.clientId };
    case 'ibc.core.connection.v1.MsgConnectionOpenTry':
      return { keys: counterKeys('connection'), clientId: message.clientId, height: message.proofHeight };
    case 'ibc.core.connection.v1.MsgConnectionOpenAck':
    case 'ibc.core.connection.v1.MsgConnectionOpenConfirm':
      return { connectionId: message.connectionId, height: message.proofHeight };
    case 'ibc.core.channel.v1.MsgChannelOpenInit':
      return { keys: counterKeys('channel'), connectionId: message.channel!.connectionHops[0]! };
    case 'ibc.core.channel.v1.MsgChannelOpenTry':
      return {
        keys: counterKeys('channel'),
        connectionId: message.channel!.connectionHops[0]!,
        height: message.proofHeight,
      };
    case 'ibc.core.channel.v1.MsgChannelOpenAck':
    case 'ibc.core.channel.v1.MsgChannelOpenConfirm':
      return { channelKey: channelKey(message), height: message.proofHeight };
    default:
      return reachOfPacket(message, rules);
  }
}

function reachOfPacket(message: MsgRecvPacket | MsgAcknowledgement | MsgTimeout, rules: LedgerRules): Reach {
  const packet = message.packet!;
  const isIncoming = message.$typeName === 'ibc.core.channel.v1.MsgRecvPacket';
  const own = isIncoming ? destinationOf(packet) : sourceOf(packet);
  const key = ibcKey((isIncoming ? receiptKey : commitmentKey)(own, packet.sequence));
  const reach = { keys: [key], channelKey: channelKey(own), height: message.proofHeight };
  const movement = isIncoming ? incomingMovement(packet, rules) : outgoingMovement(packet, rules);
  if (movement === null || typeof movement === 'string') return reach;
  const account = movement.denom === NATIVE_DENOM ? movement.account : undefined;
  return { ...reach, keys: [key, ...movementKeys(movement)], account };
}

function movementKeys({ account, channelId, denom }: Pick<Movement, 'account' | 'channelId' | 'denom'>): IbcKey[] {
  const ofVoucher = denom === NATIVE_DENOM ? [] : [balanceKey(account, denom), denomKey(denom)];
  return tokenKeys([escrowKey(channelId, denom), rateLimitKey(channelId, denom), ...ofVoucher]);
}

function counterKeys(kind: IdKind): IbcKey[] {
  return [ibcKey(ID_KINDS[kind].counterKey)];
}

export function ibcKey(key: string): IbcKey {
  return { tree: 'ibc', key };
}

function tokenKeys(keys: readonly string[]): IbcKey[] {
  return keys.map((key) => ({ tree: 'token', key }));
}
