/** Small validators for schemas.ts. Loading zod on both threads would add a third to the start of an actor. */
import { CodedError } from '../errors.ts';

/** Returns the value with its defaults. @param path names the value in the error @throws ACTOR_SPEC_INVALID */
export type Check<T> = (value: unknown, path: string) => T;

type Shape = Record<string, Check<unknown>>;
type Checked<S extends Shape> = { [K in keyof S]: ReturnType<S[K]> };

export function invalidSpec(message: string): CodedError {
  return new CodedError('ACTOR_SPEC_INVALID', message);
}

export function expect<T>(expected: string, isValid: (value: unknown) => boolean): Check<T> {
  return (value, path) => {
    if (!isValid(value)) throw invalidSpec(`${path}: expected ${expected}`);
    return value as T;
  };
}

export function integer(min: number, max = Number.MAX_SAFE_INTEGER): Check<number> {
  const range = max === Number.MAX_SAFE_INTEGER ? `of at least ${min}` : `from ${min} to ${max}`;
  return expect(
    `an integer ${range}`,
    (value) => Number.isInteger(value) && Number(value) >= min && Number(value) <= max,
  );
}

export function oneOf<const T>(choices: readonly T[]): Check<T> {
  return expect(`one of ${choices.join(', ')}`, (value) => choices.includes(value as T));
}

export function optional<T>(check: Check<T>): Check<T | undefined> {
  return (value, path) => (value === undefined ? undefined : check(value, path));
}

export function withDefault<T>(check: Check<T>, fallback: NoInfer<T>): Check<T> {
  return (value, path) => check(value === undefined ? fallback : value, path);
}

export function listOf<T>(check: Check<T>): Check<T[]> {
  const list = expect<unknown[]>('array', Array.isArray);
  return (value, path) => Array.from(list(value, path), (item, index) => check(item, `${path}.${index}`));
}

export function recordOf<T>(check: Check<T>): Check<Record<string, T>> {
  return (value, path) => object(shapeOf(Object.keys(value ?? {}), check))(value, path);
}

/** The shape in which all these keys have one check. */
export function shapeOf<T>(keys: readonly string[], check: Check<T>): Record<string, Check<T>> {
  return Object.fromEntries(keys.map((key) => [key, check]));
}

/** Other keys are dropped. */
export function object<S extends Shape>(shape: S, expected = 'an object'): Check<Checked<S>> {
  const record = expect<Record<string, unknown>>(
    expected,
    (value) => typeof value === 'object' && value !== null && !Array.isArray(value),
  );
  return (value, path) => {
    const given = record(value, path);
    const entries = Object.entries(shape).map(([key, check]) => [key, check(given[key], `${path}.${key}`)]);
    return Object.fromEntries(entries);
  };
}

/** Other keys are refused, because they are probably misspelt. */
export function strictObject<S extends Shape>(shape: S): Check<Checked<S>> {
  return (value, path) => {
    const checked = object(shape)(value, path);
    const unknown = Object.keys(value as object).find((key) => !Object.hasOwn(shape, key));
    if (unknown === undefined) return checked;
    throw invalidSpec(
      `${path}: unknown key ${JSON.stringify(unknown)}. It takes: ${Object.keys(shape).join(', ') || 'none'}.`,
    );
  };
}
