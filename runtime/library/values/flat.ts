/** A small object of primitives travels as the list of its keys and values in turn, which is cheaper than any text. */
import { types } from 'node:util';
import { hasGetter } from './json.ts';

const MAX_FIELDS = 8;
const MAX_CHARACTERS = 1_024;
const BYTE_ORDER_MARK = 0xfeff;

/** Returns undefined unless msgpack would carry the value unchanged. This runs none of the value's code. */
export function toFlat(value: unknown): unknown[] | undefined {
  if (typeof value !== 'object' || value === null || types.isProxy(value)) return undefined;
  if (Object.getPrototypeOf(value) !== Object.prototype) return undefined;
  const flat: unknown[] = [];
  for (const key in value) {
    if (flat.length === 2 * MAX_FIELDS || key === '__proto__' || !isExact(key) || hasGetter(value, key))
      return undefined;
    const field = value[key as never];
    if (!isExact(field)) return undefined;
    flat.push(key, field);
  }
  return flat;
}

export function fromFlat(flat: readonly unknown[]): object {
  const object: Record<string, unknown> = {};
  for (let at = 0; at < flat.length; at += 2) object[flat[at] as string] = flat[at + 1];
  return object;
}

function isExact(field: unknown): boolean {
  // UTF-8 cannot carry a lone surrogate, and its decoder drops a leading byte order mark.
  if (typeof field === 'string')
    return field.length <= MAX_CHARACTERS && field.isWellFormed() && field.charCodeAt(0) !== BYTE_ORDER_MARK;
  if (typeof field === 'number') return !Object.is(field, -0);
  if (typeof field === 'bigint') return field === BigInt.asIntN(64, field);
  return field === undefined || field === null || typeof field === 'boolean';
}
