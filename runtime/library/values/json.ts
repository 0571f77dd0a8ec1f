/** Most values are plain JSON, which V8 writes and reads several times faster than its serializer's format. */
import { types } from 'node:util';

/** These limits bound the work that is wasted on a value which turns out not to be JSON, and the size of a frame. */
const MAX_VALUES = 4_096;
const MAX_CHARACTERS = 32_768;
const MAX_DEPTH = 32;

/** Unlike a property descriptor, this allocates nothing. */
const lookupGetter: (this: object, key: string | number) => unknown = Reflect.get(Object.prototype, '__lookupGetter__');

export function hasGetter(value: object, key: string | number): boolean {
  return lookupGetter.call(value, key) !== undefined;
}

/** True for an object without a class, also from another realm. */
export function isPlain(value: object): boolean {
  const prototype = Object.getPrototypeOf(value);
  return prototype === null || Object.getPrototypeOf(prototype) === null;
}

/** True for an instance of a class with `toJSON`, other than an array or a date. */
export function hasToJson(value: object): value is { toJSON(): unknown } {
  if (isPlain(value) || Array.isArray(value) || value instanceof Date) return false;
  return 'toJSON' in value && typeof value.toJSON === 'function';
}

/** True if JSON would copy the value exactly as `structuredClone` does. This runs none of the value's code. */
export function isExactJson(value: unknown): boolean {
  return new Inspection().isExact(value, 0);
}

class Inspection {
  #values = 0;
  #characters = 0;
  /** The objects below the root, because JSON would copy one twice. A cycle through the root repeats one of them. */
  #seen: Set<object> | undefined;

  isExact(value: unknown, depth: number): boolean {
    if (++this.#values > MAX_VALUES) return false;
    if (typeof value === 'string') return this.#fits(value);
    if (typeof value === 'number') return Number.isFinite(value) && !Object.is(value, -0);
    if (typeof value !== 'object' || value === null) return value === null || typeof value === 'boolean';
    if (depth > MAX_DEPTH || (depth > 0 && !this.#isNew(value)) || types.isProxy(value) || 'toJSON' in value)
      return false;
    return Array.isArray(value) ? this.#isExactArray(value, depth + 1) : this.#isExactObject(value, depth + 1);
  }

  #isExactArray(items: readonly unknown[], depth: number): boolean {
    for (let at = 0; at < items.length; at++) if (hasGetter(items, at) || !this.isExact(items[at], depth)) return false;
    return Object.keys(items).length === items.length;
  }

  #isExactObject(value: object, depth: number): boolean {
    if (Object.getPrototypeOf(value) !== Object.prototype) return false;
    for (const key in value) {
      if (hasGetter(value, key) || !this.#fits(key) || !this.isExact(value[key as never], depth)) return false;
    }
    return true;
  }

  #fits(text: string): boolean {
    this.#characters += text.length;
    return this.#characters <= MAX_CHARACTERS;
  }

  #isNew(value: object): boolean {
    this.#seen ??= new Set();
    return this.#seen.size < this.#seen.add(value).size;
  }
}
