import assert from 'node:assert/strict';
import { test } from 'node:test';
import { create, type DescField, type DescMessage, ScalarType, toBinary } from '@bufbuild/protobuf';
import { suiteDatabases } from '#actors/pocket/persistence/testing/suite.ts';
import { listDirectory } from '#runtime/util/list-directory.ts';

const GENERATED = new URL('../../../chain/gen/', import.meta.url);
/** `test/contracts/sql/history.integration.test.ts` covers the fields that hold another message in encoded form. */
const PACKED = ['google.protobuf.Any', 'utility.ProposedMessage'];

type Sample = readonly [value: unknown, json: unknown];

async function messageSchemas(): Promise<DescMessage[]> {
  const files = listDirectory(GENERATED, { recursive: true }).filter((file) => file.endsWith('_pb.ts'));
  const modules = await Promise.all(files.map((file) => import(new URL(file, GENERATED).href)));
  const exported = modules.flatMap((module) => Object.values<DescMessage>(module));
  return exported.filter(({ typeName = '' }) => /^(utility\.Message|ibc\.core\..*\.Msg)\w+$/.test(typeName));
}

/** Gives each field a value of its own. */
function sampleOf({ fields }: DescMessage): readonly [Record<string, unknown>, object] {
  const samples = fields.map((field): Sample => {
    const isList = field.fieldKind === 'list';
    if (field.message && PACKED.includes(field.message.typeName)) return isList ? [[], []] : [undefined, null];
    const [value, json] = field.message ? sampleOf(field.message) : scalarOf(field);
    const twice = (item: unknown) => [item, item];
    return isList ? [twice(value), twice(json)] : [value, json];
  });
  return [
    Object.fromEntries(fields.map(({ localName }, index) => [localName, samples[index]![0]])),
    Object.fromEntries(fields.map(({ name }, index) => [name, samples[index]![1]])),
  ];
}

function scalarOf({ name, number, scalar }: DescField): Sample {
  if (name === 'actor_type') return [2, 'servicer'];
  if (scalar === ScalarType.STRING) return [`${name}\0 💰`, `${name}\uFFFD 💰`];
  if (scalar === ScalarType.BYTES) return [new Uint8Array(130 + number).fill(255), 'ff'.repeat(130 + number)];
  if (scalar === ScalarType.BOOL) return [true, true];
  if (scalar === ScalarType.UINT64) return [2n ** 40n + BigInt(number), 2 ** 40 + number];
  if (scalar === ScalarType.INT64) return [BigInt(-number), -number];
  return [number, number];
}

const databases = await suiteDatabases();

test('SQL decodes every field of every message type', async () => {
  const sql = databases.connect();
  const schemas = await messageSchemas();
  assert.ok(schemas.length >= 44);
  for (const schema of schemas) {
    const [fields, json] = sampleOf(schema);
    const [row] =
      await sql`select message_json(${schema.typeName}, ${toBinary(schema, create(schema, fields))}) as json`;
    assert.deepEqual(row!.json, json, `${schema.typeName} is not decoded: see io/schema/message-formats.ts`);
  }
});
