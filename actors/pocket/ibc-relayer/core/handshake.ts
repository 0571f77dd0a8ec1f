/** The four steps that open a connection or a channel, and their messages. */
import { create } from '@bufbuild/protobuf';
import {
  ChannelSchema,
  MsgChannelOpenAckSchema,
  MsgChannelOpenConfirmSchema,
  MsgChannelOpenInitSchema,
  MsgChannelOpenTrySchema,
  Order,
} from '#chain/gen/ibc/channel_pb.ts';
import {
  ConnectionEndSchema,
  MsgConnectionOpenAckSchema,
  MsgConnectionOpenConfirmSchema,
  MsgConnectionOpenInitSchema,
  MsgConnectionOpenTrySchema,
  State,
} from '#chain/gen/ibc/connection_pb.ts';
import type { IbcMessage } from '#chain/ibc/messages.ts';
import { ICS20_VERSION } from '#chain/ibc/packet.ts';
import { COMMITMENT_PREFIX, channelKey, connectionKey, TRANSFER_PORT } from '#chain/ibc/paths.ts';
import type { IbcHeight } from '#chain/ibc/tendermint/height.ts';
import { CONNECTION_VERSION } from '#chain/ibc/values.ts';
import type { LinkEnd } from '../config.ts';
import { decodeResponse } from './untrusted.ts';

export type Layer = 'connection' | 'channel';

export interface Step {
  readonly name: 'init' | 'try' | 'ack' | 'confirm';
  /** The side that gets the message. Side `a` begins. */
  readonly side: 'a' | 'b';
}

/** By the states of the ends `a` and `b`. Connections and channels number their states alike. */
const STEPS: Readonly<Record<string, Step>> = {
  [`${State.UNINITIALIZED_UNSPECIFIED},${State.UNINITIALIZED_UNSPECIFIED}`]: { name: 'init', side: 'a' },
  [`${State.INIT},${State.UNINITIALIZED_UNSPECIFIED}`]: { name: 'try', side: 'b' },
  [`${State.INIT},${State.TRYOPEN}`]: { name: 'ack', side: 'a' },
  [`${State.OPEN},${State.TRYOPEN}`]: { name: 'confirm', side: 'b' },
};

/** @param a the state of an end; 0 if there is none yet */
export function nextStep(a: number, b: number): Step | 'done' | 'stuck' {
  return a === State.OPEN && b === State.OPEN ? 'done' : (STEPS[`${a},${b}`] ?? 'stuck');
}

export function endKey(layer: Layer, id: string): string {
  return layer === 'connection' ? connectionKey(id) : channelKey({ portId: TRANSFER_PORT, channelId: id });
}

export function stateOfEnd(layer: Layer, value: Uint8Array | null): number {
  return value === null ? 0 : decodeResponse(layer === 'connection' ? ConnectionEndSchema : ChannelSchema, value).state;
}

/** The other chain's end, as proven. */
export interface ProvenEnd {
  readonly value: Uint8Array;
  readonly proof: Uint8Array;
  readonly proofHeight: IbcHeight;
}

export function initMessage(layer: Layer, own: LinkEnd, other: LinkEnd): IbcMessage {
  return layer === 'connection'
    ? create(MsgConnectionOpenInitSchema, { ...connectionEnds(own, other), version: CONNECTION_VERSION })
    : create(MsgChannelOpenInitSchema, channelEnds(State.INIT, own, other));
}

export function replyMessage(
  layer: Layer,
  step: Exclude<Step['name'], 'init'>,
  own: LinkEnd,
  other: LinkEnd,
  { value, proof, proofHeight }: ProvenEnd,
): IbcMessage {
  if (layer === 'connection') {
    const { versions } = decodeResponse(ConnectionEndSchema, value);
    const end = { connectionId: own.connection, proofHeight };
    if (step === 'confirm') return create(MsgConnectionOpenConfirmSchema, { ...end, proofAck: proof });
    if (step === 'ack') {
      const theirs = { counterpartyConnectionId: other.connection, version: versions[0] };
      return create(MsgConnectionOpenAckSchema, { ...end, ...theirs, proofTry: proof });
    }
    const theirs = { counterpartyVersions: versions, proofInit: proof, proofHeight };
    return create(MsgConnectionOpenTrySchema, { ...connectionEnds(own, other), ...theirs });
  }
  const end = { portId: TRANSFER_PORT, channelId: own.channel, proofHeight };
  if (step === 'confirm') return create(MsgChannelOpenConfirmSchema, { ...end, proofAck: proof });
  const counterpartyVersion = decodeResponse(ChannelSchema, value).version;
  if (step === 'ack') {
    const theirs = { counterpartyChannelId: other.channel, counterpartyVersion };
    return create(MsgChannelOpenAckSchema, { ...end, ...theirs, proofTry: proof });
  }
  const theirs = { counterpartyVersion, proofInit: proof, proofHeight };
  return create(MsgChannelOpenTrySchema, { ...channelEnds(State.TRYOPEN, own, other), ...theirs });
}

function connectionEnds(own: LinkEnd, other: LinkEnd) {
  const prefix = { keyPrefix: new TextEncoder().encode(COMMITMENT_PREFIX) };
  return { clientId: own.client, counterparty: { clientId: other.client, connectionId: other.connection, prefix } };
}

function channelEnds(state: State, own: LinkEnd, other: LinkEnd) {
  const counterparty = { portId: TRANSFER_PORT, channelId: other.channel };
  const connectionHops = [own.connection!];
  return {
    portId: TRANSFER_PORT,
    channel: { state, ordering: Order.UNORDERED, counterparty, connectionHops, version: ICS20_VERSION },
  };
}
