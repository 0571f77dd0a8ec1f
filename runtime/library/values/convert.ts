/** The exceptions to the rule Values: an instance that a clone would lose is sent as its `toJSON()`, and a proxy as its data. */
import { types } from 'node:util';
import { attempt } from '../../util/attempt.ts';
import type { Readings } from './json.ts';
import {
  causeOf,
  hasGetter,
  hasToJson,
  isBinary,
  isBuiltIn,
  isDense,
  isLeaf,
  isObject,
  isOrdinary,
  isOrdinaryError,
  isPlain,
} from './kinds.ts';
import { checkDepth } from './survey.ts';

/** True if a clone would keep nothing of this instance. Node.js refuses to clone some, such as a `URL`. */
export function hasEmptyClone(instance: object): boolean {
  if (!types.isProxy(instance) && Object.keys(instance).length > 0) return false;
  return attempt(() => isPlain(structuredClone(instance))) ?? true;
}

interface ConversionOptions {
  readonly readings?: Readings;
  /** Returns what takes the place of an instance that is not copied, and may be a handle. */
  readonly replace?: (instance: object) => object;
}

/** Copies the containers of a value, with their shared references and cycles. It copies no bytes. */
export class Conversion {
  readonly result: unknown;
  /** False if no `toJSON()` was needed. */
  hasConverted = false;
  readonly #copies = new Map<object, unknown>();
  readonly #needsJson: (instance: object) => boolean;
  readonly #readings: Readings;
  readonly #replace: ConversionOptions['replace'];

  /** @param needsJson is asked about each instance that has `toJSON` */
  constructor(value: unknown, needsJson: (instance: object) => boolean, options: ConversionOptions = {}) {
    this.#readings = options.readings ?? new Map();
    this.#replace = options.replace;
    this.#needsJson = needsJson;
    this.result = this.#convert(value, 0);
  }

  #convert(value: unknown, depth: number): unknown {
    if (!isObject(value) || isLeaf(value) || isBinary(value)) return value;
    if (this.#copies.has(value)) return this.#copies.get(value);
    checkDepth(depth);
    if (types.isMap(value)) return this.#copyMap(value, depth + 1);
    if (types.isSet(value)) return this.#copySet(value, depth + 1);
    if (isOrdinaryError(value)) return this.#copyError(value, depth + 1);
    const json = hasToJson(value) && this.#needsJson(value) ? value.toJSON() : value;
    if (json === value) return needsCopy(value) ? this.#copyFields(value, depth + 1) : this.#keep(value);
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

  #copyError(error: Error, depth: number): Error {
    const cause = causeOf(error);
    if (!isObject(cause)) return error;
    const copy = this.#remember(error, new Error(Object.getOwnPropertyDescriptor(error, 'message')?.value));
    return Object.assign(copy, { name: error.name, stack: error.stack, cause: this.#convert(cause, depth) });
  }

  #keep(value: object): object {
    const isRecord = isOrdinary(Object.getPrototypeOf(value)) && !hasToJson(value);
    const isKnown = !types.isProxy(value) && (Array.isArray(value) || isRecord);
    return this.#remember(value, isKnown ? value : (this.#replace?.(value) ?? value));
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

/** A built-in object, or one without inner objects, stays as it is, so that a handle is still recognized. */
function needsCopy(value: object): boolean {
  const prototype = Object.getPrototypeOf(value);
  if (types.isProxy(value)) return Array.isArray(value) || isOrdinary(prototype);
  if (types.isArgumentsObject(value) || isBuiltIn(prototype)) return false;
  const mayBeObject = (key: string | number): boolean => hasGetter(value, key) || isObject(value[key as never]);
  if (!Array.isArray(value) || !isDense(value)) return Object.keys(value).some(mayBeObject);
  for (let at = 0; at < value.length; at++) if (mayBeObject(at)) return true;
  return false;
}
