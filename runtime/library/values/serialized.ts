/** The form of a value that is not JSON: the bytes of V8's serializer, on which `structuredClone` is built. */
import { types } from 'node:util';
import { Deserializer, Serializer } from 'node:v8';
import { hasGetter } from './json.ts';

/** The receiver decodes recursively, and the main thread has a smaller stack than an actor's. */
const MAX_DEPTH = 1_000;
/** A longer array is cloned faster than it is searched for getters. */
const MAX_SEARCHED_LENGTH = 1_024;

/** @throws an error that says why the value cannot be sent */
export function serialize(value: unknown): Uint8Array {
  const survey = new Survey(value, false);
  if (survey.unknown === undefined) return write(value, survey);
  // A clone has no getters and no classes, except those of handles, which the serializer would turn into `{}`.
  const clone = structuredClone(value);
  const second = new Survey(clone, true);
  if (second.unknown === undefined) return write(clone, second);
  throw new Error(`a ${second.unknown.constructor.name} is a handle, not data`);
}

export function deserialize(bytes: Uint8Array): unknown {
  const reader = new ViewDeserializer(bytes);
  reader.readHeader();
  return reader.readValue();
}

function write(value: unknown, { hasSlice }: Survey): Uint8Array {
  const writer = hasSlice ? new ViewSerializer() : new Serializer();
  writer.writeHeader();
  writer.writeValue(value);
  return writer.releaseBuffer();
}

/** Visits the objects of a value in the serializer's order. */
class Survey {
  /** The first object that the serializer may not copy as `structuredClone` does. */
  unknown: object | undefined;
  hasSlice = false;
  readonly #seen = new Set<object>();
  readonly #isClone: boolean;

  constructor(value: unknown, isClone: boolean) {
    this.#isClone = isClone;
    this.#visit(value, 0);
  }

  #visit(value: unknown, depth: number): void {
    if (typeof value !== 'object' || value === null || this.unknown || this.#seen.has(value)) return;
    if (depth > MAX_DEPTH) throw new Error(`it has more than ${MAX_DEPTH} levels of nesting`);
    this.#seen.add(value);
    const children = this.#childrenOf(value);
    if (children === undefined) this.unknown = value;
    else for (const child of children) this.#visit(child, depth + 1);
  }

  /** The tests hold for objects of another realm too, such as a test runner's. */
  #childrenOf(value: object): unknown[] | undefined {
    if (isArrayOrPlain(value)) return this.#isClone ? Object.values(value) : dataOf(value);
    if (ArrayBuffer.isView(value)) {
      this.hasSlice ||= isSlice(value);
      return [];
    }
    if (types.isMap(value)) return [...Map.prototype.entries.call(value)].flat();
    if (types.isSet(value)) return [...Set.prototype.values.call(value)];
    // Some versions of V8 cannot read an error that is its own cause. Cloning finds that at the sender.
    if (types.isNativeError(value)) return this.#isClone && isStandard(value) ? [value.cause] : undefined;
    const isLeaf =
      types.isDate(value) || types.isRegExp(value) || types.isArrayBuffer(value) || types.isBoxedPrimitive(value);
    return isLeaf ? [] : undefined;
  }
}

function isArrayOrPlain(value: object): boolean {
  const prototype = Object.getPrototypeOf(value);
  return Array.isArray(value) || prototype === null || Object.getPrototypeOf(prototype) === null;
}

/** The values of an object's properties, unless it may have a getter. */
function dataOf(value: object): unknown[] | undefined {
  if (Array.isArray(value) && value.length > MAX_SEARCHED_LENGTH) return undefined;
  return Object.keys(value).some((key) => hasGetter(value, key)) ? undefined : Object.values(value);
}

/** False for a `DOMException`. */
function isStandard(error: Error): boolean {
  return !(Symbol.toStringTag in error);
}

/** True for bytes within a pool, a WebAssembly memory or a shared buffer. The rest of that must not be sent. */
function isSlice(view: ArrayBufferView): view is Uint8Array {
  return types.isUint8Array(view) && (view.byteLength < view.buffer.byteLength || !types.isArrayBuffer(view.buffer));
}

type ViewClass = (new (
  buffer: ArrayBuffer,
  offset: number,
  length: number,
) => ArrayBufferView) & { readonly BYTES_PER_ELEMENT?: number };

const VIEW = { slice: 0, other: 1 };

/** Writes only the bytes of a slice. The hook takes all views or none. */
class ViewSerializer extends Serializer {
  declare _setTreatArrayBufferViewsAsHostObjects: (isOn: boolean) => void;

  constructor() {
    super();
    this._setTreatArrayBufferViewsAsHostObjects(true);
  }

  _writeHostObject(view: ArrayBufferView): void {
    if (isSlice(view)) {
      this.writeUint32(VIEW.slice);
      this.writeDouble(view.length);
      this.writeRawBytes(view);
    } else {
      // This getter names the built-in class, also for a subclass.
      const name = Reflect.get(Uint8Array.prototype, Symbol.toStringTag, view) ?? 'DataView';
      this.writeUint32(VIEW.other);
      this.writeValue([name, view.buffer, view.byteOffset, view.byteLength]);
    }
  }
}

class ViewDeserializer extends Deserializer {
  _readHostObject(): ArrayBufferView {
    if (this.readUint32() === VIEW.slice) return new Uint8Array(this.readRawBytes(this.readDouble()));
    const [name, buffer, offset, bytes] = this.readValue();
    const View: ViewClass = Reflect.get(globalThis, name);
    return new View(buffer, offset, bytes / (View.BYTES_PER_ELEMENT ?? 1));
  }
}
