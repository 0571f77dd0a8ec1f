/** Measures JSON before it is parsed, because a parser needs fifty times the size of a text that is all brackets. */

/** Far deeper than any file or request of ours, and shallow enough for every recursive reader. */
export const MAX_DEPTH = 100;

const QUOTE = 0x22;
const COMMA = 0x2c;
const BACKSLASH = 0x5c;
const OPEN_BRACKET = 0x5b;
const CLOSE_BRACKET = 0x5d;
const OPEN_BRACE = 0x7b;
const CLOSE_BRACE = 0x7d;

export interface Excess {
  readonly limit: 'depth' | 'values';
  readonly offset: number;
}

/** The first place at which the text exceeds MAX_DEPTH or `maxValues`. It does not validate. */
export function findExcess(text: string, maxValues = Number.POSITIVE_INFINITY): Excess | null {
  let [depth, values] = [0, 0];
  for (let offset = 0; offset < text.length; offset++) {
    const character = text.charCodeAt(offset);
    const opens = character === OPEN_BRACKET || character === OPEN_BRACE;
    if (character === QUOTE) offset = findStringEnd(text, offset);
    else if (character === CLOSE_BRACKET || character === CLOSE_BRACE) depth--;
    else if (opens && ++depth > MAX_DEPTH) return { limit: 'depth', offset };
    else if ((opens || character === COMMA) && ++values > maxValues) return { limit: 'values', offset };
  }
  return null;
}

/** Most of a large text is in strings, which `indexOf` skips many times faster than a loop. */
function findStringEnd(text: string, start: number): number {
  for (let end = text.indexOf('"', start + 1); end >= 0; end = text.indexOf('"', end + 1)) {
    let backslashes = 0;
    while (text.charCodeAt(end - 1 - backslashes) === BACKSLASH) backslashes++;
    if (backslashes % 2 === 0) return end;
  }
  return text.length;
}
