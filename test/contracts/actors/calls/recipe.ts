/** Values as JSON recipes, from which each thread builds the same value without the library's help. */
import { createSecretKey } from 'node:crypto';
import { SocketAddress } from 'node:net';
import { runInNewContext } from 'node:vm';

class Point {
  x = 1;
  get inherited(): number {
    return 2;
  }
}

/** Its clone is empty. */
class Sealed {
  readonly #content: unknown;
  constructor(content: unknown) {
    this.#content = content;
  }
  toJSON(): unknown {
    return this.#content;
  }
}

class Sequence {
  *[Symbol.iterator](): Generator<never> {}
}

class Emitter extends EventTarget {
  url: unknown = new URL('http://localhost/7');
}

declare const QuotaExceededError: new (message: string, options: { quota: number }) => DOMException;

const CRYPTO_KEY = await crypto.subtle.importKey('raw', new Uint8Array(16), 'AES-GCM', false, ['encrypt']);

/** Values that `structuredClone` empties or refuses, and what must arrive for each. */
export const CONVERTED_VALUES: Readonly<Record<string, () => { sent: unknown; received: unknown }>> = {
  sealed: () => ({ sent: new Sealed('12.50'), received: '12.50' }),
  sealedTwice: () => ({ sent: new Sealed({ list: [new Sealed(5n)] }), received: { list: [5n] } }),
  sealedAfterFilled: () => ({
    sent: [Object.assign(new Sealed(1), { a: 2 }), new Sealed(3)],
    received: [{ a: 2 }, 3],
  }),
  sealedInLongList: () => ({ sent: [...Array(2_000).keys(), new Sealed(2_000)], received: [...Array(2_001).keys()] }),
  url: () => ({ sent: new URL('http://localhost/7'), received: 'http://localhost/7' }),
  urlInEmitter: () => ({ sent: new Emitter(), received: { url: 'http://localhost/7' } }),
  urlBesideLongList: () => ({
    sent: Object.assign(Array(2_000).fill(1), { url: new URL('http://localhost/7') }),
    received: Object.assign(Array(2_000).fill(1), { url: 'http://localhost/7' }),
  }),
  temporal: () => ({
    sent: [Temporal.PlainDate.from('2020-02-29'), new Temporal.Instant(0n), Temporal.Duration.from('PT1H')],
    received: ['2020-02-29', '1970-01-01T00:00:00Z', 'PT1H'],
  }),
  socketAddress: () => ({
    sent: new SocketAddress({ port: 7 }),
    received: { address: '127.0.0.1', port: 7, family: 'ipv4', flowlabel: 0 },
  }),
  // As in decimal.js.
  decimal: () => ({ sent: Object.assign(new Sealed('0.1'), { digits: [1], constructor: Sealed }), received: '0.1' }),
  proxy: () => ({ sent: new Proxy({ a: 1 }, {}), received: { a: 1 } }),
  arrayProxy: () => ({ sent: new Proxy([1], {}), received: [1] }),
};

/** A real stack would differ between the threads. */
function withStack(error: Error): Error {
  return Object.assign(error, { stack: `${error.name}\n    at recipe` });
}

function nest(levels: number, wrap: (inner: unknown) => unknown): unknown {
  return Array.from({ length: levels }).reduce(wrap, 0);
}

function withGetter(target: object, key: string, get: () => unknown): object {
  return Object.defineProperty(target, key, { get, enumerable: true, configurable: true });
}

function resizable(length = 8): ArrayBuffer {
  return new Uint8Array(new ArrayBuffer(length, { maxByteLength: 2 * length })).fill(5).buffer;
}

/** The first three follow the length of their buffer. */
function resizableViews(buffer: ArrayBuffer): object[] {
  return [new Uint8Array(buffer), new Uint16Array(buffer, 2), new DataView(buffer), new Uint16Array(buffer, 4, 2)];
}

function beyondItsBuffer(View: new (buffer: ArrayBuffer, offset: number, length: number) => object): object {
  const buffer = resizable();
  const view = new View(buffer, 0, 4);
  buffer.resize(2);
  return view;
}

function asLiteral(value: object): object {
  return Object.setPrototypeOf(value, Object.prototype);
}

function counting(): () => number {
  let reads = 0;
  return () => ++reads;
}

export const ODD_VALUES: Readonly<Record<string, () => unknown>> = {
  undefined: () => undefined,
  null: () => null,
  false: () => false,
  zero: () => 0,
  notANumber: () => Number.NaN,
  emptyText: () => '',
  bigint: () => -7n,
  hugeBigint: () => 2n ** 200n,
  negativeZero: () => -0,
  notFinite: () => [Number.NaN, Infinity, -Infinity],
  integerEdges: () => [7, 8, 16, 31, 32, 53, 64].flatMap((bits) => [2 ** bits - 1, 2 ** bits, -(2 ** bits) - 1]),
  bigintEdges: () => [0n, 63n, 64n, 200n].flatMap((bits) => [2n ** bits - 1n, 2n ** bits, -(2n ** bits) - 1n]),
  byteOrderMark: () => `\ufeff${'a'.repeat(80)}`,
  loneSurrogate: () => 'ab\ud83d',
  longText: () => 'é€😀'.repeat(5_000),
  mediumText: () => 'é€"\n'.repeat(1_000),
  invalidDate: () => new Date(Number.NaN),
  dates: () => [5, -1, 8.64e15, Number.NaN].map((time) => new Date(time)),
  regExp: () => Object.assign(/a\/./gsu, { lastIndex: 3 }),
  regExpFlags: () => [/a/dgimsuy, /[\p{L}--a]/v],
  boxed: () => [-0, 'text', false, 5n].map(Object),
  holes: () => Object.assign(new Array(4), { 1: undefined }),
  holeAndField: () => Object.assign(new Array(2), { 0: 1, field: 2 }),
  longWithHole: () => Object.assign(new Array(2_000).fill(1, 1), { field: [2] }),
  longWithField: () => Object.assign(new Array(2_000).fill(1), { field: new Map([[1, 2]]) }),
  sparse: () => Object.assign([], { 4000000000: 1 }),
  match: () => /(?<letter>b)/.exec('abc'),
  hidden: () => Object.defineProperty({ [Symbol.iterator]: () => {} }, 'hidden', { value: () => {} }),
  hiddenToJson: () => Object.defineProperty({ a: 1 }, 'toJSON', { value: () => 2 }),
  filledWithToJson: () => Object.assign(new Sealed('unused'), { list: [1], reads: withGetter({}, 'a', counting()) }),
  ownJson: () => Object.create({ toJSON: Object.prototype.valueOf }),
  tagged: () => ({ [Symbol.toStringTag]: 'Map', a: 1 }),
  inheriting: () => Object.create({ inherited: 1 }),
  impostors: () => [Map, Date, Array, Error, Uint8Array].map(({ prototype }) => Object.create(prototype)),
  subclasses: () => [class extends Array {}.of(1), new (class extends Map {})(), new (class extends Uint8Array {})(2)],
  mapAsLiteral: () => asLiteral(new Map([[1, 2]])),
  dateAsLiteral: () => asLiteral(new Date(1)),
  arrayAsLiteral: () => asLiteral([1]),
  boxedAsLiteral: () => asLiteral(Object(5n)),
  errorAsLiteral: () => asLiteral(withStack(new Error('a'))),
  ignoredFields: () => [new Map(), new Date(1), new Uint8Array(1)].map((one) => Object.assign(one, { field() {} })),
  foreign: () => runInNewContext('({ list: [1], map: new Map([[1, 2]]), date: new Date(1), bytes: Uint8Array.of(1) })'),
  changingGetter: () => withGetter({}, 'reads', counting()),
  getterBeforeMap: () => [withGetter({ list: [{}] }, 'reads', counting()), withGetter([], '0', counting()), new Map()],
  symbolGetter: () => Object.defineProperty({ a: [] }, Symbol('a'), { get: () => JSON.parse(''), enumerable: true }),
  changingElement: () => withGetter([], '0', counting()),
  pooledBuffer: () => Buffer.from('hi'),
  sharedBytes: () => new Uint8Array(new SharedArrayBuffer(8), 2, 3).fill(9),
  emptyBytes: () => new Uint8Array(0),
  manyBytes: () => new Uint8Array(70_000).fill(3),
  manySlicedBytes: () => new Uint8Array(90_000).fill(3, 20).subarray(9, 70_000),
  manyBytesTwice() {
    const bytes = new Uint8Array(70_000).fill(3, 20);
    return [bytes, bytes, bytes.buffer, new Float64Array(bytes.buffer, 16, 9), Uint8Array.from(bytes).subarray(1)];
  },
  manyBuffers: () => Array.from({ length: 70 }, (_, at) => new Uint8Array(17_000).fill(at).subarray(at % 2)),
  floats: () => Float16Array.of(1.5, -0, Number.NaN),
  manyFloats: () => new Float64Array(9_000).fill(0.1),
  dataView: () => new DataView(Uint8Array.of(1, 2).buffer),
  resizable: () => new Uint8Array(resizable(20_000)),
  resizableBuffer: () => resizable(),
  resizableViews: () => resizableViews(resizable()),
  resizableViewsAndSlice: () => [...resizableViews(resizable()), Buffer.from('hi')],
  arrayBuffer: () => Uint8Array.of(1, 2).buffer,
  errors: () => [new TypeError('a'), new AggregateError([1], 'b'), new Error()].map(withStack),
  cause: () => withStack(new Error('a', { cause: new Map([[1, withStack(new TypeError('b', { cause: null }))]]) })),
  causeWithoutMessage: () => withStack(new Error(undefined, { cause: withGetter({}, 'reads', counting()) })),
  ownCause() {
    const error = withStack(new Error('a'));
    return Object.assign(error, { cause: error });
  },
  exception: () => withStack(new DOMException('a', 'AbortError')),
  exceptionWithCause: () => withStack(Reflect.construct(DOMException, ['a', { name: 'DataError', cause: {} }])),
  exceptionTwice: () => Array(2).fill(withStack(new (class extends DOMException {})('a', 'b'))),
  exceptionAsCause: () => withStack(new Error('a', { cause: withStack(new DOMException('b')) })),
  quotaException: () => withStack(new QuotaExceededError('a', { quota: 3 })),
  manyKeys: () => Object.fromEntries(Array.from({ length: 300 }, (_, index) => [`key${index}`, index])),
  doubling: () => nest(60, (inner) => [inner, inner]),
};

/** What the contract refuses, or nearly refuses. */
export const LIMIT_VALUES: Readonly<Record<string, () => unknown>> = {
  function: () => () => {},
  symbol: () => Symbol('a'),
  boxedSymbol: () => Object(Symbol('a')),
  promise: () => [Promise.resolve()],
  weakMap: () => new WeakMap(),
  weakRef: () => new WeakRef({}),
  iterator: () => [1].values(),
  dateProxy: () => new Proxy(new Date(1), {}),
  throwingGetter: () => withGetter({}, 'broken', () => JSON.parse('')),
  sharedBuffer: () => new SharedArrayBuffer(4),
  sharedView: () => new Int32Array(new SharedArrayBuffer(4)),
  blob: () => new Blob(['a']),
  blobWithField: () => Object.assign(new Blob(['a']), { field: {} }),
  blobBesideLongList: () => Object.assign(Array(2_000).fill(1), { blob: new Blob(['a']) }),
  file: () => new File(['a'], 'name'),
  cryptoKey: () => [CRYPTO_KEY],
  promiseWithField: () => [Object.assign(Promise.resolve(), { field: {} })],
  weakMapAsLiteral: () => asLiteral(new WeakMap()),
  arguments: () => new Function('return arguments')(1, {}),
  bytesBeyondTheBuffer: () => beyondItsBuffer(Uint8Array),
  viewBeyondTheBuffer: () => [Buffer.from('hi'), beyondItsBuffer(Uint16Array)],
  sharedMemory: () => new WebAssembly.Memory({ initial: 1, maximum: 1, shared: true }),
  key: () => createSecretKey(Buffer.alloc(16)),
  wasmModule: () => new WebAssembly.Module(Uint8Array.of(0, 97, 115, 109, 1, 0, 0, 0)),
  detached() {
    const bytes = new Uint8Array(4);
    structuredClone(bytes, { transfer: [bytes.buffer] });
    return bytes;
  },
  deep: () => nest(980, (inner) => ({ inner })),
  tooDeep: () => nest(1_001, (inner) => ({ inner })),
  tooDeepMaps: () => nest(1_001, (inner) => new Map([[1, inner]])),
  beyondTheStack: () => nest(20_000, (inner) => [inner]),
};

export const VIEWS: Readonly<Record<string, new (buffer: ArrayBuffer, offset: number, length: number) => object>> = {
  Int8Array,
  Uint8Array,
  Uint8ClampedArray,
  Int16Array,
  Uint16Array,
  Int32Array,
  Uint32Array,
  Float16Array,
  Float32Array,
  Float64Array,
  BigInt64Array,
  BigUint64Array,
  DataView,
};

const EMPTY = {
  object: () => ({}),
  array: () => [],
  bare: () => Object.create(null),
  instance: () => new Point(),
  iterable: () => new Sequence(),
  getters: () => ({}),
  map: () => new Map(),
  set: () => new Set(),
  error: () => withStack(new RangeError('nested')),
} satisfies Record<string, () => object>;

type Container = keyof typeof EMPTY;
export const CONTAINERS = Object.keys(EMPTY) as Container[];

export type Recipe =
  | { json: unknown }
  | { named: string }
  | { converted: string }
  /** The name of a global class. */
  | { global: string }
  | { view: string; length: number }
  /** An object that was begun earlier, which makes a cycle or a shared reference. */
  | { earlier: number }
  | { container: Container; entries: [string, Recipe][] };

export function instanceOf(className: string): unknown {
  const instance = Reflect.construct(Reflect.get(globalThis, className), []);
  return instance instanceof Error ? withStack(instance) : instance;
}

export function put(target: object, key: string, value: unknown): void {
  Object.defineProperty(target, key, { value, enumerable: true, writable: true, configurable: true });
}

/** `mutate` changes every object that the recipe names. @param side selects the form of converted values */
export function build(root: Recipe, side: 'sent' | 'received' = 'sent'): { value: unknown; mutate(): void } {
  const objects: object[] = [];
  const bytes = Uint8Array.from({ length: 40 }, (_, index) => index * 7);

  function remember<T>(value: T): T {
    if (typeof value === 'object' && value !== null) objects.push(value);
    return value;
  }

  function make(recipe: Recipe): unknown {
    if ('json' in recipe) return remember(JSON.parse(JSON.stringify(recipe.json)));
    if ('named' in recipe) return remember((ODD_VALUES[recipe.named] ?? LIMIT_VALUES[recipe.named]!)());
    if ('converted' in recipe) return CONVERTED_VALUES[recipe.converted]!()[side];
    if ('global' in recipe) return remember(instanceOf(recipe.global));
    if ('view' in recipe) return remember(new VIEWS[recipe.view]!(bytes.buffer, 8, recipe.length));
    if ('earlier' in recipe) return objects[recipe.earlier % objects.length];
    const target: object = remember(EMPTY[recipe.container]());
    for (const [key, entry] of recipe.entries) {
      const value = make(entry);
      if (Array.isArray(target)) target.push(value);
      else if (target instanceof Map) target.set(target.size === 1 ? value : key, value);
      else if (target instanceof Set) target.add(value);
      else if (recipe.container === 'getters') withGetter(target, key, () => value);
      else put(target, recipe.container === 'error' ? 'cause' : key, value);
    }
    return target;
  }

  function mutate(): void {
    bytes.fill(1);
    for (const object of objects) {
      if (object instanceof Map || object instanceof Set) object.clear();
      else if (object instanceof Uint8Array && object.length > 0) object.fill(1);
      else put(object, Array.isArray(object) ? '0' : 'mutated', true);
    }
  }

  return { value: make(root), mutate };
}
