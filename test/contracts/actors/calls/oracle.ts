/** What rules 1 and 2 say about a value. */
import { types } from 'node:util';

export const REFUSED = 'VALUE_UNSUPPORTED';
const MAX_DEPTH = 1_000;

/**
 * Text that is equal for values that a program cannot tell apart: by type, order of keys or shared references.
 * @throws for a handle, or a value that is nested too deeply
 */
export function describe(root: unknown, { ownBytesOnly = false } = {}): string {
  const seen = new Map<object, number>();
  const words: string[] = [];

  function partsOf(value: object): unknown[] {
    if (value instanceof Uint8Array) {
      return [Buffer.from(value).toString('base64'), ownBytesOnly ? value.length : value.buffer.byteLength];
    }
    if (ArrayBuffer.isView(value)) return [value.byteOffset, value.byteLength, value.buffer];
    if (value instanceof ArrayBuffer) return [Buffer.from(value).toString('base64')];
    if (value instanceof Map) return [...value].flat();
    if (value instanceof Set) return [...value];
    if (value instanceof RegExp) return [String(value), value.lastIndex];
    if (value instanceof Date || types.isBoxedPrimitive(value)) return [value.valueOf()];
    if (value instanceof Error) return [value.message, value.stack, value.cause, ...Object.keys(value)];
    if (!Array.isArray(value) && Object.getPrototypeOf(value) !== Object.prototype) throw new Error('not plain data');
    return Reflect.ownKeys(value).flatMap((key) => [key, Object.getOwnPropertyDescriptor(value, key)!.value]);
  }

  function visit(value: unknown, depth: number): void {
    if (typeof value === 'string') words.push(JSON.stringify(value));
    else if (typeof value === 'bigint') words.push(`${value}n`);
    else if (typeof value !== 'object' || value === null) words.push(Object.is(value, -0) ? '-0' : String(value));
    else if (seen.has(value)) words.push(`#${seen.get(value)}`);
    else {
      if (depth > MAX_DEPTH) throw new Error('nested too deeply');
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
  try {
    return describe(structuredClone(value), { ownBytesOnly: true });
  } catch {
    return REFUSED;
  }
}
