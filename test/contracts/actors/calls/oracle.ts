/** What the rules Values and Refusal say about a value. */
import { KeyObject } from 'node:crypto';
import { types } from 'node:util';
import { attempt } from '#runtime/util/attempt.ts';

export const REFUSED = 'VALUE_UNSUPPORTED';
const MAX_DEPTH = 1_000;
/** What `structuredClone` copies, and the contract refuses. Anything else that it copies must arrive. */
const HANDLES = [SharedArrayBuffer, Blob, KeyObject, CryptoKey, WebAssembly.Module, WebAssembly.Memory];

class Refusal extends Error {}

/** The length of a view while its buffer is as long as it can be. */
function grownLengthOf(view: ArrayBufferView): number {
  const { buffer } = view;
  if (!(buffer instanceof ArrayBuffer && buffer.resizable)) return view.byteLength;
  const { byteLength } = buffer;
  buffer.resize(buffer.maxByteLength);
  const grown = view.byteLength;
  buffer.resize(byteLength);
  return grown;
}

function partsOfBytes(value: ArrayBufferView | ArrayBuffer, ownBytesOnly: boolean): unknown[] {
  if (value instanceof ArrayBuffer)
    return [Buffer.from(value).toString('base64'), value.resizable, value.maxByteLength];
  const isPart = value.byteLength < value.buffer.byteLength || value.buffer instanceof SharedArrayBuffer;
  const view = ownBytesOnly && isPart && value instanceof Uint8Array ? Uint8Array.from(value) : value;
  return [view.byteOffset, view.byteLength, grownLengthOf(view), view.buffer];
}

function partsOfError(error: Error): unknown[] {
  const inherited = ['name', 'message', 'code', 'quota', 'requested'].map((key) => Reflect.get(error, key));
  const own = Object.getOwnPropertyNames(error).flatMap((key) => [key, Reflect.get(error, key)]);
  return [...inherited, ...own, Object.keys(error).length];
}

/**
 * Text that is equal for values that a program cannot tell apart: by type, order of keys or shared references.
 * @throws for a handle, or a value that is nested too deeply
 */
export function describe(root: unknown, { ownBytesOnly = false } = {}): string {
  const seen = new Map<object, number>();
  const words: string[] = [];

  function partsOf(value: object): unknown[] {
    if (HANDLES.some((Handle) => value instanceof Handle)) throw new Refusal('a handle');
    if (ArrayBuffer.isView(value) || value instanceof ArrayBuffer) return partsOfBytes(value, ownBytesOnly);
    if (value instanceof Map) return [...value].flat();
    if (value instanceof Set) return [...value];
    if (value instanceof RegExp) return [String(value), value.lastIndex];
    if (value instanceof Date || types.isBoxedPrimitive(value)) return [value.valueOf()];
    if (value instanceof Error) return partsOfError(value);
    if (!Array.isArray(value) && Object.getPrototypeOf(value) !== Object.prototype) throw new Error('a new kind');
    return Reflect.ownKeys(value).flatMap((key) => [key, Object.getOwnPropertyDescriptor(value, key)!.value]);
  }

  function visit(value: unknown, depth: number): void {
    if (typeof value === 'string') words.push(JSON.stringify(value));
    else if (typeof value === 'bigint') words.push(`${value}n`);
    else if (typeof value !== 'object' || value === null) words.push(Object.is(value, -0) ? '-0' : String(value));
    else if (seen.has(value)) words.push(`#${seen.get(value)}`);
    else {
      if (depth > MAX_DEPTH) throw new Refusal('nested too deeply');
      seen.set(value, seen.size);
      words.push(`${Object.getPrototypeOf(value)?.constructor.name}(`);
      for (const part of partsOf(value)) visit(part, depth + 1);
      words.push(')');
    }
  }

  visit(root, 0);
  return words.join(' ');
}

/** The description of what must arrive, or REFUSED. */
export function expectedOf(value: unknown): string {
  const clone = attempt(() => ({ value: structuredClone(value) }));
  try {
    return clone === undefined ? REFUSED : describe(clone.value, { ownBytesOnly: true });
  } catch (error) {
    if (error instanceof Refusal) return REFUSED;
    throw error;
  }
}
