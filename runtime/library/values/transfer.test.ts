import assert from 'node:assert/strict';
import { test } from 'node:test';
import { markAsUntransferable } from 'node:worker_threads';
import { MovedBody } from '../../messaging/wire.ts';
import { copyError } from './errors.ts';
import { transfer } from './transfer.ts';
import { isTransferred, packBody, packValue, unpackValue } from './values.ts';

const RECEIVER = { maxBytes: 1 << 30 };
const LARGE = 20_000;
const REFUSED = { code: 'VALUE_UNSUPPORTED' };

function filled(length: number): Uint8Array<ArrayBuffer> {
  return new Uint8Array(length).fill(7).with(-1, 9);
}

function pack(value: unknown): unknown {
  return packBody(value, 'a test', RECEIVER);
}

function lengthsApart(packed: unknown): number[] {
  return packed instanceof MovedBody ? packed.buffers.map(({ length }) => length) : [];
}

/** Each takes another path. */
const HOLDERS: Readonly<Record<string, (bytes: object) => unknown>> = {
  top: (bytes) => bytes,
  field: (bytes) => ({ bytes }),
  list: (bytes) => ({ list: [bytes] }),
  map: (bytes) => new Map([[1, bytes]]),
  besideSlice: (bytes) => [bytes, new Uint8Array(8).subarray(4)],
  besideException: (bytes) => [bytes, Object.assign(new DOMException('a'), { stack: '' })],
  getter: (bytes) => Object.defineProperty({}, 'bytes', { get: () => bytes, enumerable: true }),
  cause: (bytes) => new Error('a', { cause: bytes }),
  iterable: (bytes) => Object.assign(Object.create({ [Symbol.iterator]: null }), { bytes }),
};

const FORMS: readonly ((buffer: ArrayBuffer) => ArrayBuffer | ArrayBufferView)[] = [
  (buffer) => buffer,
  (buffer) => new Uint8Array(buffer),
  (buffer) => Buffer.from(buffer),
  (buffer) => new Float32Array(buffer),
  (buffer) => new DataView(buffer),
];

for (const [place, hold] of Object.entries(HOLDERS)) {
  test(`marked bytes of any size and class are moved: ${place}`, () => {
    for (const length of [8, LARGE]) {
      for (const form of FORMS) {
        const { buffer } = filled(length);
        const bytes = form(buffer);
        const expected = structuredClone(hold(bytes));
        assert.equal(transfer(bytes), bytes);
        const packed = pack(hold(bytes));
        assert.deepEqual([buffer.detached, isTransferred(packed), lengthsApart(packed)], [true, true, [length]]);
        assert.deepEqual(unpackValue(packed), expected);
      }
    }
  });

  test(`large bytes without a mark are copied to travel beside the content: ${place}`, () => {
    const bytes = filled(LARGE);
    const packed = pack(hold(bytes));
    assert.deepEqual([bytes.length, isTransferred(packed), lengthsApart(packed)], [LARGE, false, [LARGE]]);
    bytes.fill(0);
    assert.deepEqual(unpackValue(packed), structuredClone(hold(filled(LARGE))));
  });
}

test('a value that is refused detaches nothing', () => {
  const bytes = transfer(filled(LARGE));
  assert.throws(() => pack([bytes, () => {}]), REFUSED);
  assert.throws(() => packValue([bytes, new Blob([])], 'a test'), REFUSED);
  for (const body of [{ bytes }, [bytes]]) assert.throws(() => packBody(body, 'a test', { maxBytes: 100 }), REFUSED);
  assert.deepEqual(bytes, filled(LARGE));
});

test('memory that cannot be given away is copied, and stays usable', () => {
  const pinned = filled(LARGE);
  markAsUntransferable(pinned.buffer);
  const cases = [
    filled(2 * LARGE).subarray(LARGE),
    Buffer.from('pooled'),
    new Uint8Array(new SharedArrayBuffer(LARGE)).fill(7),
    new Uint8Array(new WebAssembly.Memory({ initial: 1 }).buffer).fill(7),
    pinned,
  ];
  for (const bytes of cases) {
    const expected = new Uint8Array(bytes);
    const [flat, nested] = [pack({ bytes: transfer(bytes) }), pack([transfer(bytes)])];
    assert.deepEqual([new Uint8Array(bytes), isTransferred(flat), isTransferred(nested)], [expected, false, false]);
    bytes.fill(0);
    assert.deepEqual([unpackValue(flat), unpackValue(nested)], [{ bytes: expected }, [expected]]);
  }
  assert.throws(() => pack([transfer(new SharedArrayBuffer(8))]), REFUSED);
});

test('a buffer that occurs several times is moved once, after its slices are copied', () => {
  const bytes = transfer(filled(2 * LARGE));
  const packed = pack([bytes.subarray(LARGE), transfer(bytes), bytes, new Uint16Array(bytes.buffer, 2, 1)]);
  const [slice, first, second, part] = unpackValue(packed) as Uint8Array[];
  assert.deepEqual([slice, first, bytes.length], [filled(LARGE), filled(2 * LARGE), 0]);
  assert.equal(second, first);
  assert.equal(part!.buffer, first!.buffer);
});

test('of many marked buffers, all are detached and all large ones are moved', () => {
  const lengths = [...Array(70).fill(8), ...Array(70).fill(LARGE), 0];
  const list = lengths.map((length) => transfer(new Uint8Array(length).fill(7)));
  const expected = structuredClone(list);
  const packed = pack(list);
  assert.ok(list.every(({ buffer }) => buffer.detached));
  assert.equal(lengthsApart(packed).filter((length) => length === LARGE).length, 70);
  assert.deepEqual(unpackValue(packed), expected);
});

test('bytes that were transferred cannot be sent again, and those that arrive have no mark', () => {
  const bytes = filled(LARGE);
  const arrived = unpackValue(pack({ bytes: transfer(bytes) }));
  for (const form of [bytes, bytes.buffer])
    assert.throws(() => pack({ bytes: transfer(form) }), { ...REFUSED, message: /transferred earlier/ });
  assert.equal(isTransferred(pack(arrived)), false);
});

test('a value for several receivers is copied, and detaches its marked buffers', () => {
  const bytes = filled(LARGE);
  const packed = packValue({ bytes: transfer(bytes) }, 'a test', RECEIVER, RECEIVER);
  assert.equal(bytes.length, 0);
  assert.deepEqual([unpackValue(packed), unpackValue(packed)], Array(2).fill({ bytes: filled(LARGE) }));
});

test('every field of an error keeps marked bytes', () => {
  const bytes = transfer(filled(LARGE));
  const copy = copyError(Object.assign(new Error('a'), { first: bytes, second: [bytes] }));
  assert.deepEqual([Reflect.get(copy, 'first'), Reflect.get(copy, 'second')], [filled(LARGE), [filled(LARGE)]]);
  assert.equal(bytes.length, 0);
});

test('only bytes can be marked', () => {
  for (const value of [{ bytes: filled(8) }, [filled(8)], null, 'text'])
    assert.throws(() => transfer(value as never), { ...REFUSED, message: /takes an ArrayBuffer/ });
});
