import { existsSync, mkdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { ROOT } from './measure.ts';

/** A mistake in the command line. `main.ts` prints it without a stack trace, and exits with 2. */
export class UsageError extends Error {}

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
  const given = readArguments(defaults);
  if (typeof given.out === 'string') createDirectory('out', given.out);
  const values = defaults.map(([name, fallback]) => {
    const value = given[name] ?? fallback;
    return [
      name,
      typeof fallback === 'number' ? wholeNumber(name, `${value}`, mayBeZero.includes(name) ? 0 : 1) : value,
    ];
  });
  return Object.fromEntries(values);
}

function readArguments(defaults: readonly (readonly [string, Default])[]): Record<string, unknown> {
  const types = defaults.map(([name, value]) => [name, { type: typeof value === 'boolean' ? 'boolean' : 'string' }]);
  try {
    return parseArgs({ options: Object.fromEntries(types) }).values;
  } catch (error) {
    const names = defaults.map(([name]) => `--${name}`);
    throw new UsageError(`${(error as Error).message}\nThe options are ${names.join(', ')}.`);
  }
}

/** For an option that names a directory to write to, which must not fail only after the measurement. */
export function createDirectory(name: string, path: string): void {
  try {
    mkdirSync(path, { recursive: true });
  } catch (error) {
    throw new UsageError(`--${name} takes a directory: ${(error as Error).message}`);
  }
}

export function checkFile(name: string, path: string): void {
  if (!existsSync(path) || !statSync(path).isFile()) throw new UsageError(`--${name} takes a file; not ${path}`);
}

/** The version of Potoroo in a directory that an option names. */
export function versionOfCheckout(checkout: string): string {
  if (!existsSync(join(checkout, 'dist', 'threads', 'main.js'))) {
    throw new UsageError(`${checkout} is not a built checkout: run \`npm run build\` there`);
  }
  return JSON.parse(readFileSync(join(checkout, 'package.json'), 'utf8')).version;
}

/** The value of a numeric option. */
export function wholeNumber(name: string, text: string, least = 1): number {
  if (/^\d{1,15}$/.test(text) && Number(text) >= least) return Number(text);
  throw new UsageError(`--${name} takes a whole number from ${least}; not ${text}`);
}

/** The values of an option that takes a comma-separated choice. */
export function choices(name: string, text: string, known: readonly string[]): string[] {
  const chosen = [...new Set(text.split(','))];
  const unknown = chosen.find((one) => !known.includes(one));
  if (unknown !== undefined) throw new UsageError(`--${name} takes ${known.join()}; not ${unknown}`);
  return chosen;
}
