import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { ROOT } from './measure.ts';

type Default = number | boolean | string | undefined;
type Value<T> = T extends number
  ? number
  : T extends boolean
    ? boolean
    : T extends string
      ? string
      : string | undefined;

/**
 * Parses the command line. The default of an option gives its type, and one without a default is text. Every benchmark
 * has `--out`, the directory for its result.
 * @param mayBeZero the numeric options that take 0. The others take a whole number from 1
 */
export function parseOptions<T extends Record<string, Default>>(
  own: T,
  mayBeZero: readonly (keyof T)[] = [],
): { [Name in keyof T]: Value<T[Name]> } & { out: string } {
  const defaults = Object.entries<Default>({ ...own, out: join(ROOT, 'bench', 'results') });
  const types = defaults.map(([name, value]) => [name, { type: typeof value === 'boolean' ? 'boolean' : 'string' }]);
  const given: Record<string, unknown> = parseArgs({ options: Object.fromEntries(types) }).values;
  const values = defaults.map(([name, fallback]) => {
    const value = given[name] ?? fallback;
    return [
      name,
      typeof fallback === 'number' ? wholeNumber(name, `${value}`, mayBeZero.includes(name) ? 0 : 1) : value,
    ];
  });
  return Object.fromEntries(values);
}

/** The value of a numeric option. */
export function wholeNumber(name: string, text: string, least = 1): number {
  if (/^\d{1,15}$/.test(text) && Number(text) >= least) return Number(text);
  throw new Error(`--${name} takes a whole number from ${least}; not ${text}`);
}

/** The values of an option that takes a comma-separated choice. */
export function choices(name: string, text: string, known: readonly string[]): string[] {
  const chosen = [...new Set(text.split(','))];
  const unknown = chosen.find((one) => !known.includes(one));
  if (unknown !== undefined) throw new Error(`--${name} takes ${known.join()}; not ${unknown}`);
  return chosen;
}
