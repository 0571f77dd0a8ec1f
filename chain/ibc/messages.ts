import type { DescMessage, MessageShape } from '@bufbuild/protobuf';
import { CodedError } from '#runtime/errors.ts';
import { decodeCanonical, encodeCanonical } from '../encoding/canonical.ts';
import { nullIfInvalid } from '../encoding/invalid-data.ts';
import { MAX_IBC_TRANSACTION_BYTES } from '../encoding/sizes.ts';
import {
  MsgAcknowledgementSchema,
  MsgChannelOpenAckSchema,
  MsgChannelOpenConfirmSchema,
  MsgChannelOpenInitSchema,
  MsgChannelOpenTrySchema,
  MsgRecvPacketSchema,
  MsgTimeoutSchema,
} from '../gen/ibc/channel_pb.ts';
import { MsgCreateClientSchema, MsgRecoverClientSchema, MsgUpdateClientSchema } from '../gen/ibc/client_pb.ts';
import {
  MsgConnectionOpenAckSchema,
  MsgConnectionOpenConfirmSchema,
  MsgConnectionOpenInitSchema,
  MsgConnectionOpenTrySchema,
} from '../gen/ibc/connection_pb.ts';

const SCHEMAS = [
  MsgCreateClientSchema,
  MsgUpdateClientSchema,
  MsgRecoverClientSchema,
  MsgConnectionOpenInitSchema,
  MsgConnectionOpenTrySchema,
  MsgConnectionOpenAckSchema,
  MsgConnectionOpenConfirmSchema,
  MsgChannelOpenInitSchema,
  MsgChannelOpenTrySchema,
  MsgChannelOpenAckSchema,
  MsgChannelOpenConfirmSchema,
  MsgRecvPacketSchema,
  MsgAcknowledgementSchema,
  MsgTimeoutSchema,
] as const;

/** One of the ibc-go messages that a MessageIbc can carry. Build it with `create(schema, fields)`. */
export type IbcMessage = MessageShape<(typeof SCHEMAS)[number]>;

/** The fields of a protobuf Any. */
export interface Packed {
  readonly typeUrl: string;
  readonly value: Uint8Array;
}

const BY_TYPE_URL: ReadonlyMap<string, DescMessage> = new Map(SCHEMAS.map((schema) => [typeUrlOf(schema), schema]));

/** Cosmos chains leave out the host. */
function typeUrlOf({ typeName }: { readonly typeName: string }): string {
  return `/${typeName}`;
}

/** Encodes a client state, consensus state, header or message as ibc-go does. */
export function pack<D extends DescMessage>(schema: D, message: Parameters<typeof encodeCanonical<D>>[1]): Packed {
  return { typeUrl: typeUrlOf(schema), value: encodeCanonical(schema, message) };
}

/** Null unless the Any holds a canonical message of this type. The result has views into it. */
export function unpack<D extends DescMessage>(schema: D, packed: Packed | undefined): MessageShape<D> | null {
  if (packed?.typeUrl !== typeUrlOf(schema)) return null;
  const format = { schema, name: schema.name, prefix: 'TX' as const, maxBytes: MAX_IBC_TRANSACTION_BYTES };
  return nullIfInvalid(() => decodeCanonical({ ...format, mustBeSparse: true }, packed.value, true));
}

/** The same encoding serves Potoroo and Cosmos chains. Only the latter need the message's `signer`. */
export function packIbcMessage(message: IbcMessage): Packed {
  return pack(schemaOf(typeUrlOf({ typeName: message.$typeName })), message);
}

/** @throws TX_IBC_INVALID */
export function unpackIbcMessage(packed: Packed): IbcMessage {
  const schema = schemaOf(packed.typeUrl);
  const message = unpack(schema, packed);
  if (message !== null) return message as IbcMessage;
  throw new CodedError('TX_IBC_INVALID', `a ${schema.name} must be canonically encoded, without deprecated fields`);
}

function schemaOf(typeUrl: string): DescMessage {
  const schema = BY_TYPE_URL.get(typeUrl);
  if (schema !== undefined) return schema;
  throw new CodedError('TX_IBC_INVALID', 'the IBC message type is not supported', { type: typeUrl.slice(0, 128) });
}
