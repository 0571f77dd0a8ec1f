import { CodedError } from '#runtime/errors.ts';
import { copyBytes, type Slices } from '#wasm/slices.ts';
import { writeFieldHead } from '../encoding/field-head.ts';
import { maxTransactionBytes } from '../encoding/size-limit.ts';
import { MAX_IBC_TRANSACTION_BYTES, MAX_TRANSACTION_BYTES } from '../encoding/sizes.ts';

/**
 * The transactions of an encoded block: all bytes after its header field. Each transaction is a protobuf field: the tag
 * 0x12, its length as a varint, and its bytes.
 */
export type Body = Uint8Array;

const HEADER_TAG = 0x0a;
const TRANSACTION_TAG = 0x12;
/** Three bytes hold lengths below 2 MiB, which is more than any header or transaction. */
const MAX_LENGTH_BYTES = 3;

/** The bytes that a transaction of this length takes in a body. */
export function fieldBytes(length: number): number {
  return 1 + lengthBytes(length) + length;
}

/** Writes the tag and length of a transaction. @returns the position of its bytes */
export function writeTransactionHead(body: Body, at: number, length: number): number {
  return writeFieldHead(body, at, TRANSACTION_TAG, length);
}

export function encodeBody(transactions: readonly Uint8Array[]): Body {
  const body = new Uint8Array(transactions.reduce((sum, { length }) => sum + fieldBytes(length), 0));
  let at = 0;
  for (const bytes of transactions) {
    at = copyBytes(bytes, 0, bytes.length, body, writeTransactionHead(body, at, bytes.length));
  }
  return body;
}

/** Locates the transactions. Only the canonical encoding is accepted. @throws BLOCK_MALFORMED */
export function splitBody(body: Body): Slices {
  let count = 0;
  for (let at = 0; at < body.length; count++) {
    const length = readLength(body, at, TRANSACTION_TAG);
    at += fieldBytes(length);
    if (length > maxTransactionBytes(body, at - length, at)) throw malformed();
  }
  const starts = new Uint32Array(count);
  const ends = new Uint32Array(count);
  for (let index = 0, at = 0; index < count; index++) {
    const length = readLength(body, at, TRANSACTION_TAG);
    at += fieldBytes(length);
    starts[index] = at - length;
    ends[index] = at;
  }
  return { bytes: body, starts, ends };
}

/** The encoded block with this encoded header and body. */
export function joinBlock(header: Uint8Array, body: Body): Uint8Array {
  const block = new Uint8Array(fieldBytes(header.length) + body.length);
  block.set(header, writeFieldHead(block, 0, HEADER_TAG, header.length));
  block.set(body, block.length - body.length);
  return block;
}

/** Views of an encoded block's header and body. Neither is checked. @throws BLOCK_MALFORMED */
export function splitBlock(block: Uint8Array): { header: Uint8Array; body: Body } {
  const length = readLength(block, 0, HEADER_TAG);
  const end = fieldBytes(length);
  return { header: block.subarray(end - length, end), body: block.subarray(end) };
}

function lengthBytes(length: number): number {
  if (length < 0x80) return 1;
  return length < 0x4000 ? 2 : MAX_LENGTH_BYTES;
}

/** The length of a field that has this tag, is not empty, has the shortest varint and ends within `bytes`. */
function readLength(bytes: Uint8Array, at: number, tag: number): number {
  if (bytes[at] !== tag) throw malformed();
  let length = 0;
  for (let i = 0; i < MAX_LENGTH_BYTES; i++) {
    const byte = bytes[at + 1 + i] ?? 0;
    length |= (byte & 0x7f) << (7 * i);
    if (byte >= 0x80) continue;
    if (byte === 0 || at + fieldBytes(length) > bytes.length) break;
    return length;
  }
  throw malformed();
}

function malformed(): CodedError {
  const message = `a block must be a header and transactions of 1 to ${MAX_TRANSACTION_BYTES} bytes (MessageIbc: ${MAX_IBC_TRANSACTION_BYTES}), canonically encoded`;
  return new CodedError('BLOCK_MALFORMED', message);
}
