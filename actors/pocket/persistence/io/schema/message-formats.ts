import { type DescField, type DescFile, type DescMessage, ScalarType } from '@bufbuild/protobuf';
import { file_governance } from '#chain/gen/governance_pb.ts';
import { file_group, ProposedMessageSchema } from '#chain/gen/group_pb.ts';
import { file_holder } from '#chain/gen/holder_pb.ts';
import { file_ibc_channel } from '#chain/gen/ibc/channel_pb.ts';
import { file_ibc_client } from '#chain/gen/ibc/client_pb.ts';
import { file_ibc_connection } from '#chain/gen/ibc/connection_pb.ts';
import { file_ibc_transfer, MessageIbcSchema } from '#chain/gen/ibc/transfer_pb.ts';
import { file_message } from '#chain/gen/message_pb.ts';
import { file_service } from '#chain/gen/service_pb.ts';
import { invariant } from '#runtime/errors.ts';

/** The `.proto` files that declare messages of transactions. A test fails if one is missing. */
const FILES: readonly DescFile[] = [
  file_governance,
  file_group,
  file_holder,
  file_ibc_channel,
  file_ibc_client,
  file_ibc_connection,
  file_ibc_transfer,
  file_message,
  file_service,
];
const MESSAGES = FILES.flatMap(({ messages }) => messages).filter(({ name }) => /^(Message|Msg)/.test(name));

/** `message_json` reads a tag as one byte. */
const MAX_FIELD_NUMBER = 15;

const SCALAR_KINDS: Partial<Record<ScalarType, string>> = {
  [ScalarType.BYTES]: 'bytes',
  [ScalarType.STRING]: 'string',
  [ScalarType.BOOL]: 'bool',
  [ScalarType.UINT32]: 'uint',
  [ScalarType.UINT64]: 'uint',
  [ScalarType.INT32]: 'int',
  [ScalarType.INT64]: 'int',
};
const DEFAULTS: Readonly<Record<string, unknown>> = { bytes: '', string: '', uint: 0, int: 0, bool: false };

export interface MessageFormat {
  /** The JSON of a message in which no field is set. */
  readonly empty: Readonly<Record<string, unknown>>;
  /** A kind is a scalar, `actor`, `packed`, or the name of another format. */
  readonly [fieldNumber: number]: readonly [name: string, kind: string];
}

/** What `message_json` needs to decode some message types and those nested in them, by full protobuf name. */
export function messageFormats(messages: readonly DescMessage[] = MESSAGES): Record<string, MessageFormat> {
  const types = new Set(messages);
  // The loop also visits the types that it adds.
  for (const { fields } of types) {
    for (const nested of fields.flatMap((field) => nestedTypeOf(field) ?? [])) types.add(nested);
  }
  return Object.fromEntries([...types].map((type) => [type.typeName, formatOf(type)]));
}

function formatOf({ fields }: DescMessage): MessageFormat {
  const defaultOf = (field: DescField): unknown =>
    field.fieldKind === 'list' ? [] : (DEFAULTS[kindOf(field)] ?? null);
  return {
    empty: Object.fromEntries(fields.map((field) => [field.name, defaultOf(field)])),
    ...Object.fromEntries(fields.map((field) => [field.number, [field.name, kindOf(field)]])),
  };
}

/**
 * An `Any` may hold anything, so its content stays hex. The chain has validated those of a `MessageIbc`, so they are
 * decoded like a proposed message, which has the same wire format.
 */
function nestedTypeOf(field: DescField): DescMessage | undefined {
  return field === MessageIbcSchema.field.messages ? ProposedMessageSchema : field.message;
}

function kindOf(field: DescField): string {
  // An enum is shown as its number.
  const kind = nestedTypeOf(field)?.typeName ?? SCALAR_KINDS[field.scalar ?? ScalarType.UINT32];
  const isMapOrPacked = field.fieldKind === 'map' || (field.fieldKind === 'list' && field.packed);
  invariant(
    kind !== undefined && !isMapOrPacked && field.number <= MAX_FIELD_NUMBER,
    `message_json must be extended to decode ${field}`,
  );
  if (field === ProposedMessageSchema.field.value) return 'packed';
  return field.name === 'actor_type' ? 'actor' : kind;
}
