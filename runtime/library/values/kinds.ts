/** Tells the kinds of object apart as a clone does. These tests hold for objects of another realm too, such as a test runner's. */
import { inspect, types } from 'node:util';

/** Unlike a property descriptor, this allocates nothing. */
const lookupGetter: (this: object, key: string | number) => unknown = Reflect.get(Object.prototype, '__lookupGetter__');

export function hasGetter(value: object, key: string | number): boolean {
  return lookupGetter.call(value, key) !== undefined;
}

export function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null;
}

/** True for an object without a class. */
export function isPlain(value: object): boolean {
  const prototype = Object.getPrototypeOf(value);
  return prototype === null || Object.getPrototypeOf(prototype) === null;
}

/** True for an object like a literal of this realm. An `arguments` object or a built-in one can have the same prototype. */
export function isLiteral(value: object): boolean {
  if (Object.getPrototypeOf(value) !== Object.prototype || ArrayBuffer.isView(value)) return false;
  if (Object.prototype.toString.call(value) !== '[object Object]') return false;
  for (const _ in value) return true;
  return !hasHiddenContent(value);
}

function hasHiddenContent(value: object): boolean {
  if (types.isMap(value) || types.isSet(value) || types.isAnyArrayBuffer(value)) return true;
  return types.isBoxedPrimitive(value) || types.isWeakMap(value) || types.isWeakSet(value) || types.isPromise(value);
}

/** True for an instance of a class with `toJSON`, other than an array or a date. */
export function hasToJson(value: object): value is { toJSON(): unknown } {
  if (isPlain(value) || Array.isArray(value) || value instanceof Date) return false;
  return 'toJSON' in value && typeof value.toJSON === 'function';
}

/** True for an object that refers to no other. */
export function isLeaf(value: object): boolean {
  return types.isDate(value) || types.isRegExp(value) || types.isBoxedPrimitive(value);
}

export function isBinary(value: object): value is ArrayBufferView | ArrayBuffer {
  return ArrayBuffer.isView(value) || types.isArrayBuffer(value);
}

/** True for a class without symbols. That of a handle has a tag, or a method with which Node.js clones it. */
export function isOrdinary(prototype: object | null): boolean {
  // Jest puts a symbol on `Object.prototype`.
  if (prototype === null || Object.getPrototypeOf(prototype) === null) return true;
  return Object.getOwnPropertySymbols(prototype).length === 0 && isOrdinary(Object.getPrototypeOf(prototype));
}

/**
 * True for a class of the language or of Node.js that may have hidden state, and for its subclasses. Unlike a program's,
 * their tags are read-only.
 */
export function isBuiltIn(prototype: object | null): boolean {
  if (prototype === null || prototype === EventTarget.prototype || prototype === Event.prototype) return false;
  const tag = Object.getOwnPropertyDescriptor(prototype, Symbol.toStringTag);
  return (tag?.writable === false && tag.configurable === true) || isBuiltIn(Object.getPrototypeOf(prototype));
}

/** True for an error that the serializer copies as a clone does. */
export function isOrdinaryError(value: object): value is Error {
  return Error.isError(value) && !(value instanceof DOMException);
}

/** The only object that the clone of an error can have. */
export function causeOf(error: Error): unknown {
  return Object.getOwnPropertyDescriptor(error, 'cause')?.value;
}

/** True for bytes within a pool, a WebAssembly memory or a shared buffer. The rest of that must not be sent. */
export function isSlice(view: ArrayBufferView): view is Uint8Array {
  return types.isUint8Array(view) && (view.byteLength < view.buffer.byteLength || !types.isArrayBuffer(view.buffer));
}

/** The name of a view's built-in class, also for a subclass. */
export function classNameOf(view: ArrayBufferView): string {
  return Reflect.get(Uint8Array.prototype, Symbol.toStringTag, view) ?? 'DataView';
}

type ViewClass = (new (
  buffer: ArrayBufferLike,
  offset?: number,
  length?: number,
) => ArrayBufferView) & { readonly BYTES_PER_ELEMENT?: number };

export function viewClass(name: string): ViewClass {
  return Reflect.get(globalThis, name);
}

/** To list the keys of a longer array is slow, and takes more memory than the array. */
const MAX_LISTED_LENGTH = 256;
const FIELDS_ONLY = { maxArrayLength: 0, depth: 0, customInspect: false };

/** True for an array without holes or other fields. */
export function isDense(items: readonly unknown[]): boolean {
  const { length } = items;
  if (length <= MAX_LISTED_LENGTH) {
    // The indices are listed first.
    const keys = Object.keys(items);
    return keys.length === length && (length === 0 || keys[length - 1] === `${length - 1}`);
  }
  for (let at = 0; at < length; at++) if (!(at in items)) return false;
  // Only `inspect` lists an array's fields without its indices. Each follows a comma.
  return !inspect(items, FIELDS_ONLY).includes(',');
}
