import { types } from 'node:util';
import { hasGetter, hasToJson } from './json.ts';

/** The receiver decodes recursively, and the main thread has a smaller stack than an actor's. */
const MAX_DEPTH = 1_000;
/** Listing the keys of a longer array would take more memory than the array. Only its items are visited. */
export const MAX_LISTED_LENGTH = 1_024;
/** A record of this many primitives is visited again faster than it is remembered. */
const MAX_FORGOTTEN_FIELDS = 32;
/** From this size on, it is cheaper to move a copy of a buffer to another thread than to write it into a frame. */
export const LARGE_BYTES = 16_384;

/**
 * Visits the objects of a value before it is serialized, and copies none of them. Its tests hold for objects of another
 * realm too, such as a test runner's.
 */
export class Survey {
  /** The first object that the serializer may not copy as `structuredClone` does, has a getter, or needs `toJSON`. */
  unknown: object | undefined;
  hasSlice = false;
  /** The bytes that need no room in the receiver's heap. */
  bufferBytes = 0;
  /** The large buffers that are sent whole. */
  readonly largeBuffers = new Set<ArrayBuffer>();
  readonly #seen = new Set<object>();
  readonly #ordinaryPrototypes = new Set<object | null>([Object.prototype, null]);
  readonly #isClone: boolean;

  /** @throws if the value is nested too deeply */
  constructor(value: unknown, isClone: boolean) {
    this.#isClone = isClone;
    if (isObject(value)) this.#visit(value, 0);
  }

  #visit(value: object, depth: number): void {
    if (this.unknown || this.#seen.has(value)) return;
    checkDepth(depth);
    if (Array.isArray(value)) this.#visitArray(value, depth);
    else if (this.#ordinaryPrototypes.has(Object.getPrototypeOf(value))) this.#visitFields(value, depth);
    else if (ArrayBuffer.isView(value) || types.isArrayBuffer(value)) this.#visitBytes(value);
    else this.#visitInstance(value, depth);
  }

  #visitArray(items: readonly unknown[], depth: number): void {
    let at = 0;
    if (items.length > MAX_LISTED_LENGTH) {
      this.#seen.add(items);
      while (at in items) this.#visitField(items, at++, depth);
    }
    if (at === 0 || at < items.length) this.#visitFields(items, depth);
  }

  #visitFields(value: object, depth: number): void {
    const keys = Object.keys(value);
    if (keys.length > MAX_FORGOTTEN_FIELDS) this.#seen.add(value);
    for (const key of keys) this.#visitField(value, key, depth);
  }

  #visitField(value: object, key: string | number, depth: number): void {
    if (hasGetter(value, key)) this.unknown ??= value;
    else this.#visitChild(value, value[key as never], depth);
  }

  #visitChild(parent: object, child: unknown, depth: number): void {
    if (!isObject(child)) return;
    this.#seen.add(parent);
    this.#visit(child, depth + 1);
  }

  #visitInstance(value: object, depth: number): void {
    if (isLeaf(value)) return;
    const prototype = Object.getPrototypeOf(value);
    if (types.isMap(value) || types.isSet(value)) {
      this.#visitCollection(value, depth);
    } else if (types.isNativeError(value)) {
      // Some versions of V8 cannot read an error that is its own cause, which a clone shows. A DOMException has a tag.
      if (this.#isClone && !(Symbol.toStringTag in value)) this.#visitChild(value, value.cause, depth);
      else this.unknown = value;
    } else if (isOrdinary(prototype)) {
      if (!hasToJson(value)) this.#ordinaryPrototypes.add(prototype);
      else if (Object.keys(value).length === 0) this.unknown = value;
      this.#visitFields(value, depth);
    } else {
      this.unknown = value;
    }
  }

  #visitBytes(value: ArrayBufferView | ArrayBuffer): void {
    this.bufferBytes += value.byteLength;
    const isView = ArrayBuffer.isView(value);
    if (isView && isSlice(value)) {
      this.hasSlice = true;
      return;
    }
    const buffer = isView ? value.buffer : value;
    if (buffer.byteLength >= LARGE_BYTES && types.isArrayBuffer(buffer) && !Reflect.get(buffer, 'resizable'))
      this.largeBuffers.add(buffer);
  }

  #visitCollection(value: object, depth: number): void {
    this.#seen.add(value);
    const { forEach } = (types.isMap(value) ? Map : Set).prototype as Map<unknown, unknown>;
    forEach.call(value, (item, key) => {
      this.#visitChild(value, key, depth);
      this.#visitChild(value, item, depth);
    });
  }
}

export function checkDepth(depth: number): void {
  if (depth > MAX_DEPTH) throw new Error(`it has more than ${MAX_DEPTH} levels of nesting`);
}

export function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null;
}

export function isLeaf(value: object): boolean {
  return types.isDate(value) || types.isRegExp(value) || types.isArrayBuffer(value) || types.isBoxedPrimitive(value);
}

/** True for a class without symbols. That of a handle has a tag, or a method with which Node.js clones it. */
export function isOrdinary(prototype: object | null): boolean {
  if (prototype === null) return true;
  return Object.getOwnPropertySymbols(prototype).length === 0 && isOrdinary(Object.getPrototypeOf(prototype));
}

/** True for bytes within a pool, a WebAssembly memory or a shared buffer. The rest of that must not be sent. */
export function isSlice(view: ArrayBufferView): view is Uint8Array {
  return types.isUint8Array(view) && (view.byteLength < view.buffer.byteLength || !types.isArrayBuffer(view.buffer));
}
