/** The saved form of an object's fields. A value is refused if it would come back as something else. */
import { DefaultDeserializer, serialize } from 'node:v8';
import { CodedError } from '../../../errors.ts';
import { classNameOf, isDense, isObject, viewClass } from '../../values/kinds.ts';

/** JSON if that is exact, because SQL can read it. Otherwise the bytes of `v8.serialize`. */
export type Fields = string | Uint8Array;

/** Decoding is recursive too, and must not fail for what has been saved. */
const MAX_DEPTH = 1_000;

const LEAVES: ReadonlySet<unknown> = new Set([Date, RegExp, ArrayBuffer, Buffer].map(({ prototype }) => prototype));

/** @param className for the error @throws STATE_UNSUPPORTED */
export function encodeFields(fields: Record<string, unknown>, className: string): Fields {
  const walk = new Walk();
  for (const name in fields) {
    const problem = walk.findProblem(fields[name], 0);
    if (problem === undefined) continue;
    const advice = 'Keep plain data in it, or list it in `static transient`.';
    const message = `The field ${name} of ${className} holds ${problem}, which cannot be saved. ${advice}`;
    throw new CodedError('STATE_UNSUPPORTED', message, { field: name });
  }
  return walk.isJson ? JSON.stringify(fields) : serialize(fields);
}

export function decodeFields(fields: Fields): Record<string, unknown> {
  if (typeof fields === 'string') return JSON.parse(fields);
  const deserializer = new CopyingDeserializer(fields);
  deserializer.readHeader();
  return deserializer.readValue();
}

export function areSame(a: Fields, b: Fields): boolean {
  return a === b || (typeof a !== 'string' && typeof b !== 'string' && Buffer.compare(a, b) === 0);
}

/** Node.js restores a typed array as a view of the source. An object may write to it, or use its whole buffer. */
class CopyingDeserializer extends DefaultDeserializer {
  _readHostObject(): ArrayBufferView {
    const view: ArrayBufferView = Reflect.get(DefaultDeserializer.prototype, '_readHostObject').call(this);
    const buffer = view.buffer.slice(view.byteOffset, view.byteOffset + view.byteLength);
    return Buffer.isBuffer(view) ? Buffer.from(buffer) : new (viewClass(classNameOf(view)))(buffer);
  }
}

class Walk {
  isJson = true;
  #seen: Set<object> | undefined;

  /** Describes the first part of the value that cannot be saved. */
  findProblem(value: unknown, depth: number): string | undefined {
    if (typeof value === 'function' || typeof value === 'symbol') return `a ${typeof value}`;
    if (!isObject(value)) {
      this.isJson &&= isExactInJson(value);
      return undefined;
    }
    if (depth > MAX_DEPTH) return `more than ${MAX_DEPTH} levels of nesting`;
    this.#seen ??= new Set();
    const isRepeated = this.#seen.size === this.#seen.add(value).size;
    const prototype = Object.getPrototypeOf(value);
    const isJson = prototype === Object.prototype || (prototype === Array.prototype && isDense(value as unknown[]));
    this.isJson &&= isJson && !isRepeated;
    if (isRepeated || LEAVES.has(prototype)) return undefined;
    if (ArrayBuffer.isView(value) && prototype === viewClass(classNameOf(value)).prototype) return undefined;
    const parts = partsOf(value, prototype);
    if (parts === undefined)
      return prototype === null ? 'an object without a prototype' : `an instance of ${prototype.constructor?.name}`;
    for (const part of parts) {
      const problem = this.findProblem(part, depth + 1);
      if (problem !== undefined) return problem;
    }
    return undefined;
  }
}

function partsOf(value: object, prototype: unknown): Iterable<unknown> | undefined {
  if (prototype === Object.prototype || prototype === Array.prototype) return Object.values(value);
  if (prototype === Set.prototype) return value as Set<unknown>;
  if (prototype !== Map.prototype) return undefined;
  const map = value as Map<unknown, unknown>;
  return [...map.keys(), ...map.values()];
}

function isExactInJson(primitive: unknown): boolean {
  if (typeof primitive === 'number') return Number.isFinite(primitive) && !Object.is(primitive, -0);
  return primitive !== undefined && typeof primitive !== 'bigint';
}
