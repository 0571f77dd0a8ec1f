import assert from 'node:assert/strict';

/** The options that a refused command suggests, which a user would paste without quotes. */
export function suggestedOptions(output: string): string {
  const options = /If you mean it, add (.*)$/m.exec(output)?.[1];
  assert.match(options ?? '', /^--allow[\w .:=+@/%-]+$/, output);
  return options!;
}
