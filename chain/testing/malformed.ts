import assert from 'node:assert/strict';
import { type DescMessage, fromBinary, toBinary } from '@bufbuild/protobuf';

/** Replaces fields of an encoded message without the checks of its encoder, as a faulty peer could. */
export function withFields(schema: DescMessage, bytes: Uint8Array, fields: object): Uint8Array {
  return toBinary(schema, { ...fromBinary(schema, bytes), ...fields });
}

/** Requires that each case is refused for the field that it names. */
export function assertMalformed<T>(action: (input: T) => unknown, cases: readonly [string, NoInfer<T>][]): void {
  for (const [index, [field, input]] of cases.entries()) {
    assert.throws(() => action(input), { code: /_MALFORMED$/, data: { field } }, `case ${index}: ${field}`);
  }
}
