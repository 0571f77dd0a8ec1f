import { keepShape } from '#wasm/keep-shape.ts';
import { equalWords, viewOf } from '#wasm/slices.ts';
import { ADDRESS_BYTES } from '../encoding/address.ts';
import { isEncodedMemo } from '../encoding/memo.ts';
import { PUBLIC_KEY_BYTES, SIGNATURE_BYTES } from '../encoding/sizes.ts';

/*
 * A plain transfer is a canonical Send for this network with exactly these bytes. `n` is a length of one byte.
 *
 *   0a n  0a 27 <type URL>  12 n  0a 14 <from>  12 14 <to>  1a n <amount: 1 to 15 digits>
 *   12 n <nonce>
 *   1a 64  0a 20 <public key>  12 40 <signature>
 *   22 n <network ID>  28 <last valid height: a varint of at most 7 bytes>
 *   optionally 32 <length: a varint> <memo>
 *   optionally 38 <maximum fee: a varint>
 *
 * Everything else, valid or not, is left to the general decoder: other messages, further fields, larger numbers.
 */

/** A plain transfer therefore never pays `message_byte_fee`. */
export const MAX_PLAIN_BYTES = 620;

const TYPE_URL = new TextEncoder().encode('type.googleapis.com/utility.MessageSend');
const URL_FIELD = viewOf(Uint8Array.of(0x0a, TYPE_URL.length, ...TYPE_URL));
const URL_FIELD_BYTES = URL_FIELD.byteLength;

/** Offsets from the start of the transaction. Stored pages depend on those of the addresses. */
const URL_FIELD_AT = 2;
const SEND_FIELD_AT = URL_FIELD_AT + URL_FIELD_BYTES;
export const FROM_AT = SEND_FIELD_AT + 4;
export const TO_AT = FROM_AT + ADDRESS_BYTES + 2;
const AMOUNT_AT = TO_AT + ADDRESS_BYTES + 2;

/** Offsets from the start of the signature field. */
export const KEY_AT = 4;
export const SIGNATURE_AT = KEY_AT + PUBLIC_KEY_BYTES + 2;
export const SIGNATURE_FIELD_BYTES = SIGNATURE_AT + SIGNATURE_BYTES;

/** These limits keep the amount and the height exact as doubles. */
const MAX_AMOUNT_DIGITS = 15;
const HEIGHT_LIMIT = 2 ** 49;
const MAX_NONCE_BYTES = 64;
const ZERO_DIGIT = 0x30;
const MEMO_TAG = 0x32;
const MAX_FEE_TAG = 0x38;
/** The last of these bytes holds one bit of a uint64. */
const MAX_VARINT_BYTES = 10;

/** Recognizes plain transfers without allocating. After a successful `read`, the fields describe that transfer. */
export class PlainTransferReader {
  /** uPOKT. */
  amount = 0;
  lastHeight = 0;
  /** uPOKT, rounded down to a safe integer. Infinity if it has only a memo, and 0 if it has neither field. */
  maxFee = 0;
  /** The position of the signature field in the buffer. */
  signatureField = 0;
  /** The position of the memo's text in the buffer. Without a memo, its end is 0. */
  memoStart = 0;
  memoEnd = 0;
  readonly #bytes: Uint8Array;
  readonly #view: DataView;
  /** The network ID field and the tag of the last height. */
  readonly #binding: DataView;
  readonly #bindingBytes: number;
  /** The position of the next byte after the network ID. */
  #at = 0;

  constructor(bytes: Uint8Array, networkId: string) {
    this.#bytes = bytes;
    this.#view = viewOf(bytes);
    this.#binding = viewOf(Uint8Array.of(0x22, networkId.length, ...new TextEncoder().encode(networkId), 0x28));
    this.#bindingBytes = this.#binding.byteLength;
    keepShape(this);
  }

  /** A transaction that is cut short fails at its last height at the latest. */
  read(start: number, end: number): boolean {
    const bytes = this.#bytes;
    const digits = bytes[start + AMOUNT_AT - 1] ?? 0;
    const nonceField = start + AMOUNT_AT + digits;
    if (nonceField >= end || !hasSendLayout(bytes, start, nonceField)) return false;
    if (!equalWords(this.#view, start + URL_FIELD_AT, URL_FIELD, 0, URL_FIELD_BYTES)) return false;
    this.amount = readAmount(bytes, start + AMOUNT_AT, digits);
    if (this.amount === 0 || !isNonceField(bytes, nonceField)) return false;
    this.signatureField = nonceField + 2 + bytes[nonceField + 1]!;
    const binding = this.signatureField + SIGNATURE_FIELD_BYTES;
    if (!isSignatureField(bytes, this.signatureField)) return false;
    this.#at = binding + this.#bindingBytes;
    if (this.#at >= end || !equalWords(this.#view, binding, this.#binding, 0, this.#bindingBytes)) return false;
    this.lastHeight = this.#readVarint(bytes, end);
    this.maxFee = 0;
    this.memoEnd = 0;
    if (this.lastHeight === 0 || this.lastHeight >= HEIGHT_LIMIT) return false;
    return this.#at === end || this.#readOptionalFields(bytes, end);
  }

  #readOptionalFields(bytes: Uint8Array, end: number): boolean {
    if (bytes[this.#at] === MEMO_TAG) {
      this.#at++;
      const length = this.#readVarint(bytes, end);
      if (length === 0 || this.#at + length > end || !isEncodedMemo(bytes, this.#at, this.#at + length)) return false;
      this.memoStart = this.#at;
      this.#at += length;
      this.memoEnd = this.#at;
      this.maxFee = Number.POSITIVE_INFINITY;
      if (this.#at === end) return true;
    }
    if (bytes[this.#at++] !== MAX_FEE_TAG) return false;
    this.maxFee = Math.min(this.#readVarint(bytes, end), Number.MAX_SAFE_INTEGER);
    return this.maxFee > 0 && this.#at === end;
  }

  /** 0 unless a uint64 in its shortest form comes next. */
  #readVarint(bytes: Uint8Array, end: number): number {
    for (let count = 1, value = 0, factor = 1; count <= MAX_VARINT_BYTES && this.#at < end; count++, factor *= 0x80) {
      const byte = bytes[this.#at++]!;
      if (byte === 0 || (count === MAX_VARINT_BYTES && byte > 1)) return 0;
      value += (byte & 0x7f) * factor;
      if (byte < 0x80) return value;
    }
    return 0;
  }
}

/** The position of a plain transfer's nonce, which ends at the signature field. */
export function nonceStart(bytes: Uint8Array, start: number): number {
  return start + 4 + (bytes[start + 1] ?? 0);
}

/** The first 16 bits of a plain transfer's signature. For anything else, it is an arbitrary number of 16 bits. */
export function signatureTag(bytes: Uint8Array, start: number): number {
  const nonce = nonceStart(bytes, start);
  const signature = nonce + (bytes[nonce - 1] ?? 0) + SIGNATURE_AT;
  return (bytes[signature] ?? 0) | ((bytes[signature + 1] ?? 0) << 8);
}

function hasHead(bytes: Uint8Array, at: number, tag: number, length: number): boolean {
  return bytes[at] === tag && bytes[at + 1] === length;
}

/** @param end of the message field */
function hasSendLayout(bytes: Uint8Array, start: number, end: number): boolean {
  return (
    hasHead(bytes, start, 0x0a, end - start - 2) &&
    hasHead(bytes, start + SEND_FIELD_AT, 0x12, end - start - SEND_FIELD_AT - 2) &&
    hasHead(bytes, start + FROM_AT - 2, 0x0a, ADDRESS_BYTES) &&
    hasHead(bytes, start + TO_AT - 2, 0x12, ADDRESS_BYTES) &&
    bytes[start + AMOUNT_AT - 2] === 0x1a
  );
}

/** 0 if it is not a plain positive number. */
function readAmount(bytes: Uint8Array, start: number, digits: number): number {
  if (digits > MAX_AMOUNT_DIGITS || bytes[start] === ZERO_DIGIT) return 0;
  let amount = 0;
  for (let at = start; at < start + digits; at++) {
    const digit = bytes[at]! - ZERO_DIGIT;
    if (digit < 0 || digit > 9) return 0;
    amount = amount * 10 + digit;
  }
  return amount;
}

function isNonceField(bytes: Uint8Array, start: number): boolean {
  const length = bytes[start + 1] ?? 0;
  if (bytes[start] !== 0x12 || length === 0 || length > MAX_NONCE_BYTES) return false;
  for (let at = start + 2; at < start + 2 + length; at++) {
    const letter = bytes[at] ?? 0;
    if (letter < 0x20 || letter > 0x7e) return false;
  }
  return true;
}

function isSignatureField(bytes: Uint8Array, start: number): boolean {
  return (
    hasHead(bytes, start, 0x1a, SIGNATURE_FIELD_BYTES - 2) &&
    hasHead(bytes, start + KEY_AT - 2, 0x0a, PUBLIC_KEY_BYTES) &&
    hasHead(bytes, start + SIGNATURE_AT - 2, 0x12, SIGNATURE_BYTES)
  );
}
