/** Reads what an endpoint sent. Nothing in it can be trusted. */

import { type DescMessage, fromBinary, type MessageShape } from '@bufbuild/protobuf';
import { AnySchema } from '@bufbuild/protobuf/wkt';
import { hex } from '@scure/base';
import * as z from 'zod';
import { printable } from '#api/client/node-error.ts';
import { isUint64 } from '#chain/encoding/canonical.ts';
import { nullIfInvalid } from '#chain/encoding/invalid-data.ts';
import { MsgUpdateClientSchema } from '#chain/gen/ibc/client_pb.ts';
import { type Header, HeaderSchema } from '#chain/gen/ibc/tendermint_pb.ts';
import type { Packed } from '#chain/ibc/messages.ts';
import { CodedError } from '#runtime/errors.ts';

export function invalidResponse(problem: string, data: Record<string, unknown> = {}): CodedError {
  return new CodedError('IBC_ENDPOINT_INVALID', `The endpoint's response is invalid: ${printable(problem)}`, data);
}

/** A string that `parse` converts. Whatever it throws becomes an issue of the schema. */
export function parsedWith<T>(parse: (text: string) => T): z.ZodType<T, string> {
  return z.string().transform((text, context) => {
    try {
      return parse(text);
    } catch {
      context.addIssue('malformed value');
      return z.NEVER;
    }
  });
}

export const hexBytes = parsedWith((text): Uint8Array => hex.decode(text));

/** JSON has 64-bit integers as strings. */
export const uint64 = z
  .string()
  .regex(/^\d{1,20}$/)
  .transform(BigInt)
  .refine(isUint64);

/** Unknown fields are dropped, because Potoroo refuses them. @throws IBC_ENDPOINT_INVALID */
export function decodeResponse<Schema extends DescMessage>(schema: Schema, bytes: Uint8Array): MessageShape<Schema> {
  try {
    return fromBinary(schema, bytes, { readUnknownFields: false });
  } catch {
    throw invalidResponse(`it is not a ${schema.name}`);
  }
}

/** Decodes a state that a chain stores as an Any. @throws IBC_ENDPOINT_INVALID */
export function decodeStored<Schema extends DescMessage>(schema: Schema, bytes: Uint8Array): MessageShape<Schema> {
  return decodeResponse(schema, decodeResponse(AnySchema, bytes).value);
}

/** The headers with which these messages update the client. A block can have failed updates with malformed headers. */
export function updatesIn(messages: readonly Packed[], clientId: string): Header[] {
  const hasType = (packed: Packed | undefined, { typeName }: DescMessage): packed is Packed =>
    packed?.typeUrl === `/${typeName}`;
  return messages
    .filter((message) => hasType(message, MsgUpdateClientSchema))
    .map(({ value }) => decodeResponse(MsgUpdateClientSchema, value))
    .flatMap(({ clientId: id, clientMessage }) => {
      if (id !== clientId || !hasType(clientMessage, HeaderSchema)) return [];
      return nullIfInvalid(() => decodeResponse(HeaderSchema, clientMessage.value)) ?? [];
    });
}
