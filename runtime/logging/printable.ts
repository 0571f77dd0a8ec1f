/** Control characters except tab, invisible format characters (such as bidi overrides), and line separators. */
const UNPRINTABLE = /(?!\t)[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu;

/**
 * Makes untrusted text safe for one line of a terminal: every character that could move the cursor, start a line or
 * reorder text becomes a `\uXXXX` escape. These are JSON's escapes, so a line of compact JSON keeps its value.
 */
export function printable(text: string): string {
  return text.replace(UNPRINTABLE, (character) => character.split('').map(escapeCodeUnit).join(''));
}

export function escapeCodeUnit(unit: string): string {
  return `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`;
}
