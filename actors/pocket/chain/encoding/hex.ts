import { CodedError } from '../../../../runtime/errors.ts';

export { compareBytes, equalBytes, toHex } from '../../../../wasm/bytes.ts';

const HEX = /^(?:[0-9a-f]{2})*$/;

/** @throws HEX_INVALID: upper case is refused too, so that one value has one text. */
export function fromHex(text: string): Uint8Array {
  if (!HEX.test(text)) {
    throw new CodedError('HEX_INVALID', 'not lower-case hex with an even number of digits', {
      value: text.slice(0, 80),
      length: text.length,
    });
  }
  return new Uint8Array(Buffer.from(text, 'hex'));
}

/** Normalizes hex to lower case without 0x. Other text is returned unchanged. */
export function normalizeHex(text: string): string {
  return /^(?:0x)?[0-9a-f]+$/i.test(text) ? text.replace(/^0x/i, '').toLowerCase() : text;
}
