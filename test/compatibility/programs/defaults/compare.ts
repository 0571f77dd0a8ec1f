import type { FailedTest } from '../verdict.ts';

/** The defaults of one build as text, by name. */
export type Defaults = Readonly<Record<string, string>>;

/** Each option of a library, with all the names that it has in the types that inherit it. */
export type Options = readonly (readonly string[])[];

const ABSENT = 'none';
/** A new key with such a default changes nothing until someone sets it. */
const OFF = [ABSENT, 'false', 'null', '""', '[]', '{}'];

/** Lists each default that has changed, has gone, or is new and not off. */
export function compareDefaults(released: Defaults, current: Defaults): FailedTest[] {
  return Object.keys({ ...released, ...current }).flatMap((name) => {
    const [before = ABSENT, after = ABSENT] = [released[name], current[name]];
    const isHarmless = before === after || (before === ABSENT && OFF.includes(after));
    return isHarmless ? [] : [{ test: name, error: `${before} -> ${after}` }];
  });
}

/** Lists each option that the release lacks, unless a default is known under one of its names. */
export function findUncoveredOptions(released: Options, current: Options, defaults: Defaults): FailedTest[] {
  const known = new Set([...released.flat(), ...Object.keys(defaults)]);
  return current
    .filter((names) => !names.some((name) => known.has(name)))
    .map(([name]) => ({ test: name!, error: 'a new option without a probe' }));
}

/** Merges the defaults of several circumstances. A value names those in which it differs from the first. */
export function mergeCircumstances(circumstances: Readonly<Record<string, Defaults>>): Defaults {
  const all = Object.entries(circumstances);
  const names = new Set(all.flatMap(([, defaults]) => Object.keys(defaults)));
  const describe = (name: string): string => {
    const values = all.map(([, defaults]) => defaults[name] ?? ABSENT);
    const others = values.flatMap((value, index) => (value === values[0] ? [] : `${all[index]![0]}: ${value}`));
    return [values[0], ...others].join('; ');
  };
  return Object.fromEntries([...names].map((name) => [name, describe(name)]));
}

/** Names each value inside an object by its path, after the prefix. An undefined value is left out. */
export function flatten(prefix: string, object: object): Defaults {
  const entries = Object.entries(object).flatMap(([key, value]): [string, string][] => {
    if (value === undefined) return [];
    const isSection = value?.constructor === Object && Object.keys(value).length > 0;
    return isSection ? Object.entries(flatten(`${prefix}${key}.`, value)) : [[prefix + key, toText(value)]];
  });
  return Object.fromEntries(entries);
}

/** JSON, which also has bigints, bytes and infinite numbers. */
export function toText(value: unknown): string {
  if (typeof value === 'number' || typeof value === 'bigint') return String(value);
  return JSON.stringify(value, (_, inner) => {
    if (inner instanceof Uint8Array) return Buffer.from(inner).toString('hex');
    return typeof inner === 'bigint' || inner === Infinity ? String(inner) : inner;
  });
}
