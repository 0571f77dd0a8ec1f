/** The name of a network's own token: `token` in the genesis file. Programs identify it as `upokt` on every network. */

export const DEFAULT_TOKEN = 'POKT';
/** One letter case, so that two names never share a denomination in packets. */
export const TOKEN_NAME = /^[A-Z]{3,8}$/;
export const TOKEN_NAME_FIX = 'expected 3 to 8 upper-case letters';

/** `POKT` and `uPOKT` as words, and `pokt` and `upokt` after a number. Alone, `upokt` is the identifier. */
const DEFAULT_UNIT = /(?<=\bu?)POKT\b|(?<=\b\d+(?: ?u)?)pokt\b/g;

/** Rewrites the units in a text that was written for the default token. */
export function renameToken(text: string, token: string): string {
  if (token === DEFAULT_TOKEN) return text;
  return text.replace(DEFAULT_UNIT, (unit) => (unit === DEFAULT_TOKEN ? token : token.toLowerCase()));
}
