/** Reads JSON from clients and servicers, within bounded memory. Nothing here throws. */

/** A parsed value takes up to 60 bytes of heap for 3 bytes of text. A body with more values is not parsed. */
const MAX_JSON_VALUES = 2_000_000;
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
    return hasTooManyValues(text) ? undefined : JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** Counts an upper bound without parsing. */
export function hasTooManyValues(text: string): boolean {
  if (text.length <= MAX_JSON_VALUES) return false;
  let values = 0;
  for (let i = 0; i < text.length && values <= MAX_JSON_VALUES; i++) {
    const char = text.charCodeAt(i);
    if (char === COMMA || char === OPEN_BRACKET || char === OPEN_BRACE) values++;
  }
  return values > MAX_JSON_VALUES;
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

function findStringEnd(text: string, start: number): number {
  let at = start + 1;
  while (at < text.length && text.charCodeAt(at) !== QUOTE) at += text.charCodeAt(at) === BACKSLASH ? 2 : 1;
  return at;
}
