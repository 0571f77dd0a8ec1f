import { CodedError } from '../library.ts';
import { build, put, type Recipe } from './recipe.ts';

class QuotaError extends Error {
  override get name(): string {
    return 'QuotaError';
  }
}

export const ERRORS: Readonly<Record<string, (message: string) => Error>> = {
  plain: (message) => new Error(message),
  builtIn: (message) => new TypeError(message),
  subclass: (message) => new QuotaError(message),
  system: (message) => Object.assign(new Error(message), { code: 'ENOENT', errno: -2 }),
  coded: (message) => new CodedError('OVER_QUOTA', message, { limit: 3 }),
  abort: (message) => new DOMException(message, 'AbortError'),
};

/** The recipe of what a handler throws. */
export type Thrown =
  { value: Recipe } | { kind: string; message: string; fields: [string, Recipe][]; cause: Thrown | null };

export function buildThrown(thrown: Thrown, side: 'sent' | 'received' = 'sent'): unknown {
  if ('value' in thrown) return build(thrown.value, side).value;
  const error = ERRORS[thrown.kind]!(thrown.message);
  for (const [key, field] of thrown.fields) put(error, key, build(field, side).value);
  if (thrown.cause !== null) Object.defineProperty(error, 'cause', { value: buildThrown(thrown.cause, side) });
  return error;
}
