/**
 * Walks JSON without building its values. It accepts exactly what `JSON.parse` accepts, and the price of a relay
 * depends on that. Each function takes the position where something begins, and returns the position after it.
 */

/** Takes the place of a position if the text is not JSON. */
export const INVALID = -1;

const QUOTE = 0x22;
const COMMA = 0x2c;
const COLON = 0x3a;
const OPEN_BRACKET = 0x5b;
const OPEN_BRACE = 0x7b;
const CLOSE_BRACE = 0x7d;
/** Both closing characters are this far from their opening ones. */
const TO_CLOSING = 2;
const PLAIN = String.raw`[^"\\\x00-\x1f]*`;
/** These two only save time: an expression is several times faster than a loop. The bound limits its stack. */
const PLAIN_CHARACTERS = /* @__PURE__ */ new RegExp(PLAIN, 'y');
const PLAIN_MEMBERS = /* @__PURE__ */ new RegExp(`(?:"${PLAIN}":"${PLAIN}",){0,64}`, 'y');
const ESCAPE = /\\(?:["\\/bfnrt]|u[0-9a-fA-F]{4})/y;
const NUMBER_OR_WORD = /-?(?:0|[1-9][0-9]*)(?:\.[0-9]+)?(?:[eE][+-]?[0-9]+)?|true|false|null/y;
/** Ordinary values are no deeper, so they share one stack. */
const SHALLOW_STACK = /* @__PURE__ */ new Uint8Array(64);

export function skipSpace(text: string, start: number): number {
  let at = start;
  while (at < text.length && isSpace(text.charCodeAt(at))) at++;
  return at;
}

/** True if only whitespace follows a value. @param end may be INVALID */
export function isEnd(text: string, end: number): boolean {
  return end !== INVALID && skipSpace(text, end) === text.length;
}

/** Skips one value of any depth. It needs one byte of memory for each level. */
export function skipValue(text: string, start: number): number {
  /** The character that closes each open level. */
  let stack = SHALLOW_STACK;
  let depth = 0;
  let at = start;
  while (at !== INVALID) {
    const char = text.charCodeAt(at);
    if (char === OPEN_BRACKET || char === OPEN_BRACE) {
      if (depth === stack.length) stack = doubled(stack);
      stack[depth++] = char + TO_CLOSING;
      at = skipSpace(text, at + 1);
      if (text.charCodeAt(at) !== char + TO_CLOSING) {
        at = skipToValue(text, at, char + TO_CLOSING);
        continue;
      }
    } else at = char === QUOTE ? skipString(text, at) : skipMatch(NUMBER_OR_WORD, text, at);
    for (; depth > 0 && at !== INVALID; depth--, at++) {
      at = skipSpace(text, at);
      if (text.charCodeAt(at) !== stack[depth - 1]) break;
    }
    if (depth === 0 || text.charCodeAt(at) !== COMMA) return depth === 0 ? at : INVALID;
    at = skipToValue(text, skipSpace(text, at + 1), stack[depth - 1]!);
  }
  return INVALID;
}

/**
 * Visits the elements of the array, or the members of the object, that begins at `start`.
 * @param visit reads or skips the value at `at`, and returns its end. In an array, the key's range is empty.
 */
export function scanEntries(
  text: string,
  start: number,
  visit: (at: number, keyStart: number, keyEnd: number) => number,
): number {
  const closing = text.charCodeAt(start) + TO_CLOSING;
  let at = skipSpace(text, start + 1);
  if (text.charCodeAt(at) === closing) return at + 1;
  for (;;) {
    const keyEnd = closing === CLOSE_BRACE ? skipString(text, at) : at;
    const valueAt = closing === CLOSE_BRACE ? skipColon(text, keyEnd) : at;
    const end = valueAt === INVALID ? INVALID : visit(valueAt, at, keyEnd);
    if (end === INVALID) return INVALID;
    at = skipSpace(text, end);
    if (text.charCodeAt(at) !== COMMA) return text.charCodeAt(at) === closing ? at + 1 : INVALID;
    at = skipSpace(text, at + 1);
  }
}

/** The value of a valid string between two positions. Without escapes, it is a slice that keeps the text alive. */
export function readString(text: string, start: number, end: number): string {
  const content = text.slice(start + 1, end - 1);
  return content.includes('\\') ? JSON.parse(text.slice(start, end)) : content;
}

function isSpace(char: number): boolean {
  return char <= 0x20 && (char === 0x20 || char === 0x0a || char === 0x0d || char === 0x09);
}

/** In an object, skips members that are plain strings, and then a key and its colon. */
function skipToValue(text: string, at: number, closing: number): number {
  if (closing !== CLOSE_BRACE) return at;
  return skipColon(text, skipString(text, skipSpace(text, skipMatch(PLAIN_MEMBERS, text, at))));
}

function skipColon(text: string, keyEnd: number): number {
  if (keyEnd === INVALID) return INVALID;
  const at = skipSpace(text, keyEnd);
  return text.charCodeAt(at) === COLON ? skipSpace(text, at + 1) : INVALID;
}

function skipString(text: string, start: number): number {
  if (text.charCodeAt(start) !== QUOTE) return INVALID;
  for (let at = start + 1; at !== INVALID; at = skipMatch(ESCAPE, text, at)) {
    at = skipMatch(PLAIN_CHARACTERS, text, at);
    if (text.charCodeAt(at) === QUOTE) return at + 1;
  }
  return INVALID;
}

function skipMatch(pattern: RegExp, text: string, at: number): number {
  pattern.lastIndex = at;
  return pattern.test(text) ? pattern.lastIndex : INVALID;
}

function doubled(stack: Uint8Array): Uint8Array<ArrayBuffer> {
  const larger = new Uint8Array(2 * stack.length);
  larger.set(stack);
  return larger;
}
