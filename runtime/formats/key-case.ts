/** Renames the keys that differ from a known one only in letter case, unless the object also has the known one. */
export function respellKeys(value: object, known: readonly string[]): Record<string, unknown> {
  const absent = known.filter((name) => !Object.hasOwn(value, name));
  const respell = (key: string): string =>
    known.includes(key) ? key : (absent.find((name) => name.toLowerCase() === key.toLowerCase()) ?? key);
  return Object.fromEntries(Object.entries(value).map(([key, inner]) => [respell(key), inner]));
}
