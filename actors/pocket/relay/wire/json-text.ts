/** Reads JSON from clients and servicers, within bounded memory. Nothing here throws. */

/** The most heap that a parsed key or value takes besides its text. Objects with integer keys come closest. */
export const VALUE_BYTES = 192;
/** The most keys and values of one text that are parsed. The largest batch of ordinary calls has fewer. */
export const MAX_JSON_VALUES = 200_000;
const QUOTE = 0x22;
const COMMA = 0x2c;
const COLON = 0x3a;
const OPEN_BRACKET = 0x5b;
const BACKSLASH = 0x5c;
const CLOSE_BRACKET = 0x5d;
const OPEN_BRACE = 0x7b;
const CLOSE_BRACE = 0x7d;
const UTF8 = /* @__PURE__ */ new TextDecoder();

export type JsonObject = Readonly<Record<string, unknown>>;

export function isObject(value: unknown): value is JsonObject {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** Drops a byte order mark and surrounding whitespace. */
export function decodeText(body: Uint8Array): string {
  return UTF8.decode(body).trim();
}

/** Returns undefined if the text is not JSON or has too many values. */
export function parseJson(text: string): unknown {
  try {
    return hasMoreValues(text, MAX_JSON_VALUES) ? undefined : JSON.parse(text);
  } catch {
    return undefined;
  }
}

export function hasMoreValues(text: string, limit: number): boolean {
  return text.length > limit && countValues(text, limit) > limit;
}

/** An upper bound of the keys and values that `JSON.parse` would build inside the text. It stops above the limit. */
export function countValues(text: string, limit = MAX_JSON_VALUES): number {
  let values = 0;
  for (let i = 0; i < text.length && values <= limit; i++) {
    const char = text.charCodeAt(i);
    if (char === QUOTE) i = findStringEnd(text, i);
    else if (char === COMMA || char === COLON || char === OPEN_BRACKET || char === OPEN_BRACE) values++;
  }
  return values;
}

/**
 * Splits an array into the source text of its elements, or an object into alternating keys and values. Unlike
 * `JSON.parse`, it keeps duplicate keys and the digits of large numbers. It does not validate, and it stops after
 * `maxParts`.
 */
export function splitJson(text: string, maxParts: number): string[] {
  const parts: string[] = [];
  let depth = 0;
  let start = 1;
  for (let i = 1; i < text.length && depth >= 0 && parts.length < maxParts; i++) {
    const char = text.charCodeAt(i);
    if (char === QUOTE) i = findStringEnd(text, i);
    else if (char === OPEN_BRACKET || char === OPEN_BRACE) depth++;
    else if (char === CLOSE_BRACKET || char === CLOSE_BRACE) depth--;
    if (depth < 0 || (depth === 0 && (char === COMMA || char === COLON))) {
      parts.push(text.slice(start, i).trim());
      start = i + 1;
    }
  }
  return parts.length === 1 && parts[0] === '' ? [] : parts;
}

/** The position of the closing quote, or the text's length. */
function findStringEnd(text: string, start: number): number {
  const quote = text.indexOf('"', start + 1);
  if (quote < 0) return text.length;
  if (text.charCodeAt(quote - 1) !== BACKSLASH) return quote;
  let at = start + 1;
  while (at < text.length && text.charCodeAt(at) !== QUOTE) at += text.charCodeAt(at) === BACKSLASH ? 2 : 1;
  return at;
}
