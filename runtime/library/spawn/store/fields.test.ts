import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as fc from '../../../testing/fast-check.ts';
import { decodeFields, encodeFields } from './fields.ts';

const roundTrip = <T extends Record<string, unknown>>(fields: T): T => decodeFields(encodeFields(fields, 'Test')) as T;

describe('saved fields', () => {
  it('come back equal', async () => {
    const kinds = { withBigInt: true, withDate: true, withMap: true, withSet: true, withTypedArray: true };
    const value = fc.anything({ ...kinds, withSparseArray: true, stringUnit: 'binary', maxDepth: 3 });
    const examples = [-0, NaN, undefined, '\ud800', /a/giu, Buffer.of(1), new Float16Array(1), new ArrayBuffer(3)];
    const others = [JSON.parse('{"__proto__":1}'), { toJSON: 1 }, Object.assign([1], { more: 2 })];
    const property = fc.property(value, (field) => assert.deepEqual(roundTrip({ field }), { field }));
    await fc.assert(property, { numRuns: 300, examples: [...examples, ...others].map((one) => [one]) });
  });

  it('are JSON if that is exact', () => {
    assert.equal(encodeFields({ a: [1.5, 'b', null], c: { d: true } }, 'Test'), '{"a":[1.5,"b",null],"c":{"d":true}}');
  });

  it('keep shared references and cycles', () => {
    const list: unknown[] = [];
    list.push(list);
    const { a, b } = roundTrip({ a: list, b: list });
    assert.ok(a === b && a[0] === a);
  });

  it('give each typed array a buffer of its own', () => {
    const views = [Uint8Array.of(1, 2), Float64Array.of(3), Buffer.from('four'), new DataView(new ArrayBuffer(5))];
    const restored = roundTrip({ views }).views;
    assert.deepEqual(restored, views);
    for (const view of restored) assert.equal(view.buffer.byteLength, view.byteLength);
  });

  it('refuse what would come back as something else', () => {
    const deep = Array.from({ length: 2_000 }).reduce((inner) => [inner], []);
    const subclasses = [
      new (class extends Map {})(),
      new (class extends Array {})(),
      new (class extends Uint8Array {})(),
    ];
    const builtIns = [new WeakMap(), Promise.resolve(), new URL('file:///'), new SharedArrayBuffer(1), Object(1)];
    for (const value of [() => 0, Symbol(), new (class {})(), Object.create(null), deep, ...subclasses, ...builtIns]) {
      for (const field of [value, { value }, new Map([[value, 1]]), new Set([value])])
        assert.throws(() => encodeFields({ field }, 'Test'), { code: 'STATE_UNSUPPORTED', data: { field: 'field' } });
    }
  });
});
