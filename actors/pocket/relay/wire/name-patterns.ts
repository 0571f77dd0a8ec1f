import * as z from 'zod';

/** A list in a configuration file. */
export const namePatternsSchema = z
  .array(
    z
      .string()
      .regex(
        /^(?:[!-)+-~]{1,200}\*?|\*)$/,
        'must be a method such as eth_call or a path such as /status, with * at the end only',
      ),
  )
  .max(1_000)
  .default([]);

/**
 * A list of JSON-RPC methods and URL paths. An entry that starts with `/` is a path. A trailing `*` matches any rest,
 * so `*` is every method and `/*` every path. Letter case is ignored, because some servers ignore it.
 */
export class NamePatterns {
  readonly isEmpty: boolean;
  readonly #exact: ReadonlySet<string>;
  /** Null without a wildcard. One expression is much faster than a test for each prefix. */
  readonly #prefixes: RegExp | null;

  constructor(entries: readonly string[]) {
    const lower = entries.map((entry) => entry.toLowerCase());
    this.isEmpty = entries.length === 0;
    this.#exact = new Set(lower.map((entry) => entry.replace(/(?<=.)\/$/, '')));
    const prefixes = lower
      .filter((entry) => entry.endsWith('*'))
      .map((entry) => RegExp.escape(entry.slice(0, -1)) || '(?!/)');
    this.#prefixes = prefixes.length === 0 ? null : new RegExp(`^(?:${prefixes.join('|')})`);
  }

  /** @param name a method, or a path from `parseTarget` */
  has(name: string): boolean {
    const lower = name.toLowerCase();
    return this.#exact.has(lower) || (this.#prefixes?.test(lower) ?? false);
  }
}

/** Splits a long list of names that is written as text. */
export function words(text: string): string[] {
  return text.trim().split(/\s+/);
}
