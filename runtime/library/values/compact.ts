/**
 * The form of a small, plain value: nested arrays of primitives, which msgpack carries unchanged. An object is the list
 * of its keys and values in turn. An array begins with ARRAY, which is not a key. This costs a fraction of V8's
 * serializer.
 */
import { types } from 'node:util';

export type Compact = unknown[];

const ARRAY = 0;

/** Above these limits, V8's serializer is as fast. They also keep the weight of a message negligible. */
const MAX_VALUES = 32;
const MAX_CHARACTERS = 1_024;

const BYTE_ORDER_MARK = 0xfeff;

const UNSUITABLE = Symbol();

/** What one conversion has seen so far. */
interface Progress {
  values: number;
  characters: number;
  readonly objects: object[];
}

/** Returns a copy in the compact form, or undefined if that would not be exact. It runs none of the value's code. */
export function toCompact(value: unknown): Compact | undefined {
  if (typeof value !== 'object' || value === null) return undefined;
  const compact = convertObject(value, { values: 0, characters: 0, objects: [] });
  return compact === UNSUITABLE ? undefined : compact;
}

function convert(value: unknown, progress: Progress): unknown {
  if (typeof value === 'object') return value === null ? null : convertObject(value, progress);
  return isExact(value, progress) ? value : UNSUITABLE;
}

function isExact(primitive: unknown, progress: Progress): boolean {
  switch (typeof primitive) {
    case 'string':
      progress.characters += primitive.length;
      // UTF-8 cannot carry a lone surrogate, and its decoder drops a leading byte order mark.
      return (
        progress.characters <= MAX_CHARACTERS && primitive.isWellFormed() && primitive.charCodeAt(0) !== BYTE_ORDER_MARK
      );
    case 'number':
      return !Object.is(primitive, -0);
    case 'bigint':
      return primitive === BigInt.asIntN(64, primitive);
    default:
      return primitive === undefined || typeof primitive === 'boolean';
  }
}

function convertObject(value: object, progress: Progress): Compact | typeof UNSUITABLE {
  const keys = progress.objects.includes(value) ? undefined : plainKeys(value);
  progress.values += keys?.length ?? 0;
  if (keys === undefined || progress.values > MAX_VALUES) return UNSUITABLE;
  progress.objects.push(value);
  const isArray = Array.isArray(value);
  const compact: Compact = isArray ? [ARRAY] : [];
  for (const key of keys) {
    const property = Object.getOwnPropertyDescriptor(value, key)!;
    const item = property.get ? UNSUITABLE : convert(property.value, progress);
    if (item === UNSUITABLE) return UNSUITABLE;
    if (isArray) compact.push(item);
    else if (key !== '__proto__' && isExact(key, progress)) compact.push(key, item);
    else return UNSUITABLE;
  }
  return compact;
}

/** The keys of an ordinary object, or of a short array with neither holes nor named properties. */
function plainKeys(value: object): string[] | undefined {
  if (types.isProxy(value)) return undefined;
  if (!Array.isArray(value)) return Object.getPrototypeOf(value) === Object.prototype ? Object.keys(value) : undefined;
  const { length } = value;
  if (length > MAX_VALUES) return undefined;
  const keys = Object.keys(value);
  return keys.length === length && (length === 0 || keys[length - 1] === String(length - 1)) ? keys : undefined;
}

export function fromCompact(compact: unknown): unknown {
  if (!Array.isArray(compact)) return compact;
  if (compact[0] === ARRAY) return compact.slice(1).map(fromCompact);
  const object: Record<string, unknown> = {};
  for (let at = 0; at < compact.length; at += 2) object[compact[at]] = fromCompact(compact[at + 1]);
  return object;
}
