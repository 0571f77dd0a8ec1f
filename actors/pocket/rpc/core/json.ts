import type { ResponseOf, Route } from '#api/routes/route.ts';

/** A value that `toJson` turns into the JSON of type T: any number may be a bigint. */
export type Serializable<T> = T extends number
  ? T | bigint
  : T extends string | boolean | null | undefined
    ? T
    : T extends readonly (infer Item)[]
      ? readonly Serializable<Item>[]
      : { readonly [Key in keyof T]: unknown extends T[Key] ? unknown : Serializable<T[Key]> };

/** What the handler of a route returns. */
export type Reply<R extends Route> = Serializable<ResponseOf<R>>;

const INEXACT = Symbol('inexact');

/**
 * JSON with exact integers: a bigint is written as a JSON integer of any length. JSON.stringify refuses bigint,
 * and a replacer can only write it as a string. Undefined members are left out, as JSON.stringify does.
 */
export function toJson(value: unknown): string {
  // Copying and native encoding take a quarter of the time of `exactJson`.
  const plain = withNumbers(value);
  return plain === INEXACT ? exactJson(value) : (JSON.stringify(plain) ?? 'null');
}

/** A copy that has a number for each bigint, or INEXACT if one is too large for that. */
function withNumbers(value: unknown): unknown {
  if (typeof value === 'bigint') return Number.isSafeInteger(Number(value)) ? Number(value) : INEXACT;
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) {
    const items = value.map(withNumbers);
    return items.includes(INEXACT) ? INEXACT : items;
  }
  const copy: Record<string, unknown> = { ...value };
  for (const key in copy) {
    const member = withNumbers(copy[key]);
    if (member === INEXACT) return INEXACT;
    if (member !== copy[key]) copy[key] = member;
  }
  return copy;
}

function exactJson(value: unknown): string {
  if (typeof value === 'bigint') return value.toString();
  if (Array.isArray(value)) return `[${value.map(exactJson).join(',')}]`;
  if (typeof value === 'object' && value !== null) return objectJson(value);
  return JSON.stringify(value) ?? 'null';
}

function objectJson(value: object): string {
  const parts: string[] = [];
  for (const [key, member] of Object.entries(value)) {
    if (member !== undefined) parts.push(`${JSON.stringify(key)}:${exactJson(member)}`);
  }
  return `{${parts.join(',')}}`;
}
