import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  create,
  type DescField,
  type DescMessage,
  type DescOneof,
  fromBinary,
  ScalarType,
  toBinary,
} from '@bufbuild/protobuf';
import * as fc from '#runtime/testing/fast-check.ts';
import { BlockHeaderSchema, BlockSchema } from '../gen/block_pb.ts';
import {
  ConsensusSignBytesSchema,
  HotstuffMessageSchema,
  QuorumCertificateSchema,
  SyncRequestSchema,
  SyncResponseSchema,
  TimeoutCertificateSchema,
} from '../gen/consensus_pb.ts';
import { MessageDoubleSignSchema, MessageSendSchema, MessageStakeSchema } from '../gen/message_pb.ts';
import { AccountSchema, ActorSchema, ClaimSchema, ValidatorSetSchema } from '../gen/state_pb.ts';
import { TransactionSchema } from '../gen/transaction_pb.ts';
import { readCanonical } from './wire-reader.ts';
import { writeCanonical } from './wire-writer.ts';

/** The generic codec is the reference for every result of the reader and writer. */

const SCHEMAS: readonly DescMessage[] = [
  TransactionSchema,
  MessageSendSchema,
  MessageStakeSchema,
  MessageDoubleSignSchema,
  BlockHeaderSchema,
  BlockSchema,
  HotstuffMessageSchema,
  QuorumCertificateSchema,
  TimeoutCertificateSchema,
  ConsensusSignBytesSchema,
  AccountSchema,
  ActorSchema,
  ValidatorSetSchema,
  ClaimSchema,
  SyncRequestSchema,
  SyncResponseSchema,
];

const ascii = fc.string({ maxLength: 70 });
const bytes = fc.uint8Array({ maxLength: 150 });
/** Values at which the encoded length of a number changes, plus random numbers. */
const edges = [0n, 1n, 127n, 128n, 16_383n, 2n ** 32n - 1n, 2n ** 49n - 1n, 2n ** 49n, 2n ** 53n, 2n ** 63n - 1n];
const SCALARS: { readonly [type in ScalarType]?: fc.Arbitrary<unknown> } = {
  [ScalarType.BOOL]: fc.boolean(),
  [ScalarType.UINT32]: fc.oneof(fc.nat(300), fc.integer({ min: 0, max: 0xffff_ffff })),
  [ScalarType.INT32]: fc.oneof(fc.nat(300), fc.integer()),
  [ScalarType.UINT64]: fc.oneof(fc.constantFrom(...edges, 2n ** 64n - 1n), fc.bigInt({ min: 0n, max: 2n ** 64n - 1n })),
  [ScalarType.INT64]: fc.oneof(fc.constantFrom(...edges, -1n), fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n })),
  [ScalarType.STRING]: ascii,
  [ScalarType.BYTES]: bytes,
};

/** Any message of a schema. */
function messages(schema: DescMessage): fc.Arbitrary<Record<string, unknown>> {
  const fields = schema.members.map((member) => [
    member.localName,
    member.kind === 'oneof' ? cases(member) : values(member),
  ]);
  return fc.record(Object.fromEntries(fields), { requiredKeys: [] });
}

function cases({ fields }: DescOneof) {
  return fc.oneof(...fields.map((field) => values(field).map((value) => ({ case: field.localName, value }))));
}

function values(field: DescField): fc.Arbitrary<unknown> {
  const one = field.message ? messages(field.message) : SCALARS[field.scalar!]!;
  return field.fieldKind === 'list' ? fc.array(one, { maxLength: 4 }) : one;
}

/** Without the properties that are undefined, which the general decoder leaves out. */
function present(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(present);
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return value;
  const entries = Object.entries(value).filter(([, one]) => one !== undefined);
  return Object.fromEntries(entries.map(([name, one]) => [name, present(one)]));
}

/** The generic codec's decoding of the bytes, or null if they are not canonical. */
function referenceDecoding(schema: DescMessage, input: Uint8Array): unknown {
  try {
    const message = fromBinary(schema, input, { readUnknownFields: false });
    return Buffer.compare(toBinary(schema, message), input) === 0 ? message : null;
  } catch {
    return null;
  }
}

/** Mutates one position: changes bits, inserts or deletes a byte, or duplicates a range. */
const damages = fc.tuple(
  fc.nat(),
  fc.integer({ min: 1, max: 255 }),
  fc.constantFrom('flip', 'insert', 'drop', 'twice'),
);

function damaged(input: Uint8Array, [index, byte, how]: [number, number, string]): Uint8Array {
  const at = index % (input.length + 1);
  const [head, tail] = [input.subarray(0, at), input.subarray(at)];
  if (how === 'insert') return Uint8Array.from([...head, byte, ...tail]);
  if (how === 'drop') return Uint8Array.from([...head, ...tail.subarray(1)]);
  if (how === 'twice') return Uint8Array.from([...head, ...tail.subarray(0, byte), ...tail]);
  return Uint8Array.from(input, (one, i) => (i === at ? one ^ byte : one));
}

for (const schema of SCHEMAS) {
  test(`${schema.typeName}: encoding and decoding of any message match the generic codec`, async () => {
    await fc.assert(
      fc.property(messages(schema), (init) => {
        const encoded = toBinary(schema, create(schema, init));
        const written = writeCanonical(schema, init);
        if (written !== null) assert.deepEqual(written, encoded);
        const read = readCanonical(schema, encoded);
        // Only negative 32-bit numbers, which no format uses, and the packed list of metadata fall back to the generic decoder.
        if (read === null)
          assert.match(
            JSON.stringify(init, (_, v) => (typeof v === 'bigint' ? '' : v)),
            /:-|"response":{"case":"metadata"/,
          );
        else assert.deepStrictEqual(present(read), present(fromBinary(schema, encoded)));
      }),
      { numRuns: 200 },
    );
  });

  test(`${schema.typeName}: corrupted bytes decode as in the generic codec, or fall back to it`, async () => {
    await fc.assert(
      fc.property(messages(schema), damages, (init, damage) => {
        const input = damaged(toBinary(schema, create(schema, init)), damage);
        const read = readCanonical(schema, input);
        if (read !== null) assert.deepStrictEqual(present(read), present(referenceDecoding(schema, input)));
      }),
      { numRuns: 1_000 },
    );
  });
}

test('messages that the generic codec must encode or reject fall back to it', () => {
  const send = { toAddress: new Uint8Array(20), amount: '5' };
  assert.ok(writeCanonical(MessageSendSchema, send));
  assert.equal(writeCanonical(MessageSendSchema, { ...send, amount: 'fünf' }), null);
  assert.equal(writeCanonical(MessageSendSchema, { ...send, toAddress: new Uint8Array(100_000) }), null);
  assert.equal(writeCanonical(HotstuffMessageSchema, { round: 2 ** 32 }), null);
  assert.equal(writeCanonical(HotstuffMessageSchema, { round: 0.5 }), null);
  assert.equal(writeCanonical(HotstuffMessageSchema, { height: -1n }), null);
  assert.ok(readCanonical(SyncResponseSchema, Uint8Array.of(8, 1, 0x12, 0)));
  assert.equal(readCanonical(SyncResponseSchema, Uint8Array.of(8, 1, 0x12, 0, 0x1a, 0)), null, 'two cases of a oneof');
});
