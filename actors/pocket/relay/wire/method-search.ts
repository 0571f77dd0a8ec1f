/** Finds the methods that a lenient server could read from a body, in linear time and without parsing it. */

/**
 * The value of a `method` key in JSON, in lenient JSON or in a form, up to the first letter of a second word. Nothing is
 * captured if a comment hides it. Web frameworks take `_method` for the HTTP method.
 */
const METHOD_VALUE =
  /(?:["']_?method["']|(?:^|[&;{,])\s{0,64}_?method)(?=\s*(?:\/[/*]|[:=][\s"'[]*(?:\/[/*]|([^\s"'&,;[\]{}]{1,200}(?: \w)?))))/gi;
const NEEDS_DECODING = /[\0\\%\u0080-\uffff]/;
const QUOTE = 0x22;
const PERCENT = 0x25;
const BACKSLASH = 0x5c;
const LETTER_U = 0x75;
const UTF8 = /* @__PURE__ */ new TextDecoder();

/** Stands for a method that cannot be read. No list can name it. */
export const HIDDEN_METHOD = 'a method behind a comment';

/**
 * Returns the first method that `isWanted` accepts, at any depth. Servers variously ignore what follows the first
 * value, run several values, take either of two equal keys, trim a name, or read UTF-16.
 */
export function searchMethods(body: Uint8Array, isWanted: (name: string) => boolean): string | undefined {
  const written = UTF8.decode(body);
  const text = NEEDS_DECODING.test(written) ? UTF8.decode(decodeEscapes(keepAscii(body))) : written;
  METHOD_VALUE.lastIndex = 0;
  for (let match = METHOD_VALUE.exec(text); match !== null; match = METHOD_VALUE.exec(text)) {
    const name = match[1] ?? HIDDEN_METHOD;
    if (isWanted(name)) return name;
  }
  return undefined;
}

/** Returns a copy without NUL and other scripts. These loops use no heap, unlike a `replace` with millions of matches. */
function keepAscii(body: Uint8Array): Uint8Array {
  const bytes = new Uint8Array(body.length);
  let length = 0;
  for (let i = 0; i < body.length; i++) if (body[i]! > 0 && body[i]! < 0x80) bytes[length++] = body[i]!;
  return bytes.subarray(0, length);
}

/** Decodes the escapes of JSON and of forms in place. One that is no visible character is dropped. */
function decodeEscapes(bytes: Uint8Array): Uint8Array {
  let length = 0;
  /** C parsers end a string at NUL. */
  let isCut = false;
  for (let i = 0; i < bytes.length; i++) {
    const byte = bytes[i]!;
    const escaped = readEscape(bytes, i);
    isCut = (escaped === 0 && byte === BACKSLASH) || (isCut && byte !== QUOTE);
    if (escaped >= 0) i += byte === PERCENT ? 2 : 5;
    else if (byte === BACKSLASH) i++;
    const isKept = escaped < 0 ? byte !== BACKSLASH : escaped > 0x20 && escaped < 0x7f;
    if (isKept && !isCut) bytes[length++] = escaped < 0 ? byte : escaped;
  }
  return bytes.subarray(0, length);
}

/** The value of the `%XX` or `\uXXXX` that begins at a position, or -1. */
function readEscape(bytes: Uint8Array, at: number): number {
  if (bytes[at] === PERCENT) return readHex(bytes, at + 1, 2);
  return bytes[at] === BACKSLASH && bytes[at + 1] === LETTER_U ? readHex(bytes, at + 2, 4) : -1;
}

function readHex(bytes: Uint8Array, start: number, digits: number): number {
  let value = 0;
  for (let i = start; i < start + digits; i++) {
    const digit = Number.parseInt(String.fromCharCode(bytes[i] ?? 0), 16);
    if (Number.isNaN(digit)) return -1;
    value = 16 * value + digit;
  }
  return value;
}
