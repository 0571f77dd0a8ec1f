/**
 * A memo with any of these is invalid: C0, DEL and C1, line and paragraph separators, bidirectional controls, the byte
 * order mark, which decoders drop, and lone surrogates, which UTF-8 cannot encode. The list is explicit because Unicode
 * properties change between releases of Node.js.
 */
// biome-ignore lint/suspicious/noControlCharactersInRegex: it finds them
const FORBIDDEN = /[\0-\x1f\x7f-\x9f\u061c\u200e\u200f\u2028-\u202e\u2066-\u2069\ufeff\ud800-\udfff]/u;

export const MAX_MEMO_BYTES = 256;

const STRICT_UTF8 = /* @__PURE__ */ new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

export function isValidMemo(memo: string): boolean {
  return !FORBIDDEN.test(memo) && new TextEncoder().encode(memo).length <= MAX_MEMO_BYTES;
}

/** True if `bytes[start..end)` is the UTF-8 of a valid memo. It allocates nothing for ASCII. */
export function isEncodedMemo(bytes: Uint8Array, start: number, end: number): boolean {
  if (end - start > MAX_MEMO_BYTES) return false;
  let at = start;
  while (at < end && bytes[at]! >= 0x20 && bytes[at]! < 0x7f) at++;
  try {
    return at === end || !FORBIDDEN.test(STRICT_UTF8.decode(bytes.subarray(at, end)));
  } catch {
    return false;
  }
}
