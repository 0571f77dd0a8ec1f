/**
 * Locates the parts of a JSON text without converting them, so that numbers keep all their digits and duplicate keys stay visible.
 * The text must be valid JSON: check it with `parseJson` first.
 */

/** A value, from `start` up to but not including `end`. `name` is its key, and empty in an array. */
export interface JsonSpan {
  readonly name: string;
  readonly start: number;
  readonly end: number;
}

/** Undefined if the text is not JSON. */
export function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** One character per byte, so positions in the text are positions in the bytes. JSON in UTF-8 stays valid JSON. */
export function toByteText(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('latin1');
}

/** The members of the object, or the elements of the array, that begins at `from` after any whitespace. Empty for other values. */
export function childrenOf(text: string, from = 0): JsonSpan[] {
  let at = skipSpace(text, from);
  const isObject = text[at] === '{';
  if (!isObject && text[at] !== '[') return [];
  const spans: JsonSpan[] = [];
  do {
    at = skipSpace(text, at + 1);
    if (text[at] === '}' || text[at] === ']') break;
    let name = '';
    if (isObject) {
      const end = endOfString(text, at);
      name = text.slice(at + 1, end - 1);
      if (name.includes('\\')) name = JSON.parse(`"${name}"`) as string;
      at = skipSpace(text, skipSpace(text, end) + 1);
    }
    const end = endOfValue(text, at);
    spans.push({ name, start: at, end });
    at = skipSpace(text, end);
  } while (text[at] === ',');
  return spans;
}

function skipSpace(text: string, from: number): number {
  let at = from;
  while (text.charCodeAt(at) <= 0x20) at++;
  return at;
}

function endOfString(text: string, start: number): number {
  let at = start + 1;
  while (text[at] !== '"') at += text[at] === '\\' ? 2 : 1;
  return at + 1;
}

function endOfValue(text: string, start: number): number {
  let depth = 0;
  let at = start;
  while (at < text.length) {
    const char = text[at]!;
    if (depth === 0 && (char === ',' || char === '}' || char === ']' || char <= ' ')) break;
    if (char === '{' || char === '[') depth++;
    else if (char === '}' || char === ']') depth--;
    at = char === '"' ? endOfString(text, at) : at + 1;
  }
  return at;
}
