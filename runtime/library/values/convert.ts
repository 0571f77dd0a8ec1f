/** The exceptions to rule 1: an instance that a clone would lose is sent as its `toJSON()`, and a proxy as its data. */
import { types } from 'node:util';
import { attempt } from '../../util/attempt.ts';
import { hasGetter, hasToJson, isPlain, type Readings } from './json.ts';
import { checkDepth, isLeaf, isObject, isOrdinary, MAX_LISTED_LENGTH } from './survey.ts';

/** True if a clone would keep nothing of this instance. Newer versions of Node.js refuse some, such as a `URL`. */
export function hasEmptyClone(instance: object): boolean {
  if (!types.isProxy(instance) && Object.keys(instance).length > 0) return false;
  return attempt(() => isPlain(structuredClone(instance))) ?? true;
}

/** Copies the containers of a value, with their shared references and cycles. */
export class Conversion {
  readonly result: unknown;
  /** False if no `toJSON()` was needed. */
  hasConverted = false;
  readonly #copies = new Map<object, unknown>();
  readonly #needsJson: (instance: object) => boolean;
  readonly #readings: Readings;

  /** @param needsJson is asked about each instance that has `toJSON` */
  constructor(value: unknown, needsJson: (instance: object) => boolean, readings: Readings = new Map()) {
    this.#readings = readings;
    this.#needsJson = needsJson;
    this.result = this.#convert(value, 0);
  }

  #convert(value: unknown, depth: number): unknown {
    if (!isObject(value) || isLeaf(value) || ArrayBuffer.isView(value)) return value;
    if (this.#copies.has(value)) return this.#copies.get(value);
    checkDepth(depth);
    if (types.isMap(value)) return this.#copyMap(value, depth + 1);
    if (types.isSet(value)) return this.#copySet(value, depth + 1);
    if (types.isNativeError(value)) return this.#copyError(value, depth + 1);
    const json = hasToJson(value) && this.#needsJson(value) ? value.toJSON() : value;
    if (json === value) return needsCopy(value) ? this.#copyFields(value, depth + 1) : this.#remember(value, value);
    this.hasConverted = true;
    return this.#remember(value, this.#convert(json, depth + 1));
  }

  #copyMap(map: object, depth: number): object {
    const copy = this.#remember(map, new Map());
    for (const [key, item] of Map.prototype.entries.call(map))
      copy.set(this.#convert(key, depth), this.#convert(item, depth));
    return copy;
  }

  #copySet(set: object, depth: number): object {
    const copy = this.#remember(set, new Set());
    for (const item of Set.prototype.values.call(set)) copy.add(this.#convert(item, depth));
    return copy;
  }

  /** The cause is the only object that the clone of an error has. */
  #copyError(error: Error, depth: number): Error {
    const { name, message, stack } = error;
    const cause: unknown = Object.getOwnPropertyDescriptor(error, 'cause')?.value;
    if (!isObject(cause)) return error;
    const copy = this.#remember(error, new Error(message));
    return Object.assign(copy, { name, stack, cause: this.#convert(cause, depth) });
  }

  #copyFields(value: object, depth: number): object {
    // Without a prototype, `__proto__` is a key like any other.
    const copy = this.#remember(
      value,
      Object.setPrototypeOf(Array.isArray(value) ? new Array(value.length) : {}, null),
    );
    const fields: Record<string, unknown> = this.#readings.get(value) ?? Object.fromEntries(Object.entries(value));
    this.#readings.set(value, fields);
    for (const key of Object.keys(fields)) copy[key] = this.#convert(fields[key], depth);
    return copy;
  }

  #remember<T>(value: object, copy: T): T {
    this.#copies.set(value, copy);
    return copy;
  }
}

/** An object without inner objects stays as it is, so that a handle is still recognized. */
function needsCopy(value: object): boolean {
  if (types.isProxy(value)) return Array.isArray(value) || isOrdinary(Object.getPrototypeOf(value));
  const mayBeObject = (key: string | number): boolean => hasGetter(value, key) || isObject(value[key as never]);
  if (!Array.isArray(value) || value.length <= MAX_LISTED_LENGTH) return Object.keys(value).some(mayBeObject);
  let at = 0;
  while (at in value && !mayBeObject(at)) at++;
  return at < value.length;
}
