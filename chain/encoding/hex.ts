import { CodedError } from '#runtime/errors.ts';
import { toHex as convertToHex } from '#wasm/bytes.ts';
import { equalRanges } from '#wasm/slices.ts';

export { compareBytes, equalBytes } from '#wasm/bytes.ts';

const HEX = /^(?:[0-9a-f]{2})*$/;
/** For an address or a hash, a Buffer costs more than the conversion. */
const SHORT_DIGITS = 64;

const RECENT_BYTES = 20;
const RECENT_SLOTS = 1_024;
/**
 * Recent addresses and their hex, in slots that their last bytes choose. The ledger looks up a message's addresses
 * dozens of times, and a reused string also saves a Map from hashing it again.
 */
const recentBytes = /* @__PURE__ */ new Uint8Array(RECENT_SLOTS * RECENT_BYTES);
const recentHex = /* @__PURE__ */ new Array<string | undefined>(RECENT_SLOTS);

/** Lowercase hex without a prefix. */
export function toHex(bytes: Uint8Array): string {
  if (bytes.length !== RECENT_BYTES) return convertToHex(bytes);
  const slot = ((bytes[18]! << 8) | bytes[19]!) % RECENT_SLOTS;
  const known = recentHex[slot];
  if (known !== undefined && equalRanges(bytes, 0, recentBytes, slot * RECENT_BYTES, RECENT_BYTES)) return known;
  const hex = convertToHex(bytes);
  recentBytes.set(bytes, slot * RECENT_BYTES);
  recentHex[slot] = hex;
  return hex;
}

/** The bytes of lowercase hex. @throws HEX_INVALID: upper case is refused too, so that one value has one text. */
export function fromHex(text: string): Uint8Array {
  if (!HEX.test(text)) {
    throw new CodedError('HEX_INVALID', 'not lower-case hex with an even number of digits', {
      value: text.slice(0, 80),
      length: text.length,
    });
  }
  if (text.length > SHORT_DIGITS) return new Uint8Array(Buffer.from(text, 'hex'));
  const bytes = new Uint8Array(text.length / 2);
  for (let i = 0; i < bytes.length; i++) bytes[i] = 16 * digitAt(text, 2 * i) + digitAt(text, 2 * i + 1);
  return bytes;
}

function digitAt(text: string, index: number): number {
  const code = text.charCodeAt(index);
  return (code & 15) + 9 * (code >> 6);
}

/** Normalizes hex to lower case without 0x. Other text is returned unchanged. */
export function normalizeHex(text: string): string {
  return /^(?:0x)?[0-9a-f]+$/i.test(text) ? text.replace(/^0x/i, '').toLowerCase() : text;
}
