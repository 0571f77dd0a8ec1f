import { types } from 'node:util';
import {
  causeOf,
  hasGetter,
  hasToJson,
  isBinary,
  isDense,
  isLeaf,
  isLiteral,
  isObject,
  isOrdinary,
  isOrdinaryError,
  isSlice,
} from './kinds.ts';

/** The receiver decodes recursively, and the main thread has a smaller stack than an actor's. */
const MAX_DEPTH = 1_000;
/** A record or list of this many primitives is visited again faster than it is remembered. */
const MAX_FORGOTTEN_FIELDS = 32;

/** Visits the objects of a value before it is serialized, and copies none of them. */
export class Survey {
  /** True if the serializer may not copy an object as `structuredClone` does, or one has a getter or needs `toJSON`. */
  needsConversion = false;
  hasSlice = false;
  /** The buffers that are sent whole. */
  readonly buffers = new Set<ArrayBuffer>();
  readonly #seen = new Set<object>();
  #ordinaryPrototype: object | undefined;

  /** @throws if the value is nested too deeply, or has bytes that cannot be read */
  constructor(value: unknown) {
    if (isObject(value)) this.#visit(value, 0);
  }

  #visit(value: object, depth: number): void {
    if (this.needsConversion || this.#seen.has(value)) return;
    checkDepth(depth);
    if (types.isProxy(value)) this.needsConversion = true;
    else if (Array.isArray(value)) this.#visitArray(value, depth);
    else if (isLiteral(value)) this.#visitFields(value, depth);
    else if (isBinary(value)) this.#visitBytes(value);
    else if (!isLeaf(value)) this.#visitInstance(value, depth);
  }

  #visitArray(items: readonly unknown[], depth: number): void {
    if (items.length > MAX_FORGOTTEN_FIELDS) this.#seen.add(items);
    if (isDense(items)) for (let at = 0; at < items.length; at++) this.#visitField(items, at, depth);
    else this.#visitFields(items, depth);
  }

  #visitFields(value: object, depth: number): void {
    const keys = Object.keys(value);
    if (keys.length > MAX_FORGOTTEN_FIELDS) this.#seen.add(value);
    for (const key of keys) this.#visitField(value, key, depth);
  }

  #visitField(value: object, key: string | number, depth: number): void {
    if (hasGetter(value, key)) this.needsConversion = true;
    else this.#visitChild(value, value[key as never], depth);
  }

  #visitChild(parent: object, child: unknown, depth: number): void {
    if (!isObject(child)) return;
    this.#seen.add(parent);
    this.#visit(child, depth + 1);
  }

  #visitInstance(value: object, depth: number): void {
    const prototype = Object.getPrototypeOf(value);
    if (types.isMap(value) || types.isSet(value)) {
      this.#visitCollection(value, depth);
    } else if (isOrdinaryError(value)) {
      this.#visitChild(value, causeOf(value), depth);
    } else if (prototype === this.#ordinaryPrototype || isOrdinary(prototype)) {
      this.#ordinaryPrototype = prototype;
      this.needsConversion ||= hasToJson(value) && Object.keys(value).length === 0;
      this.#visitFields(value, depth);
    } else {
      this.needsConversion = true;
    }
  }

  #visitBytes(value: ArrayBufferView | ArrayBuffer): void {
    const isView = ArrayBuffer.isView(value);
    if (isView && isSlice(value)) {
      // A view beyond the end of a buffer that has shrunk looks empty, but its methods throw.
      Uint8Array.prototype.at.call(value, 0);
      this.hasSlice = true;
      return;
    }
    const buffer = isView ? value.buffer : value;
    if (!types.isArrayBuffer(buffer)) throw new Error('a SharedArrayBuffer is a handle, not data');
    if (buffer.detached) throw new Error('a buffer is detached, because it was transferred earlier');
    this.buffers.add(buffer);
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
