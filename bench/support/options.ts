/** The value of a numeric option. */
export function wholeNumber(name: string, text: string, least = 1): number {
  if (/^\d{1,8}$/.test(text) && Number(text) >= least) return Number(text);
  throw new Error(`--${name} takes a whole number from ${least}; not ${text}`);
}

/** The values of an option that takes a comma-separated choice. */
export function choices(name: string, text: string, known: readonly string[]): string[] {
  const chosen = [...new Set(text.split(','))];
  const unknown = chosen.find((one) => !known.includes(one));
  if (unknown !== undefined) throw new Error(`--${name} takes ${known.join()}; not ${unknown}`);
  return chosen;
}
