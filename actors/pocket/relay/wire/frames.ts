import { ensure } from '#chain/encoding/canonical.ts';
import { HASH_BYTES, SIGNATURE_BYTES } from '#chain/encoding/sizes.ts';
import { MAX_RELAYS } from '#chain/relays/relay.ts';

/** The frames of the WebSocket between a gateway and a servicer. docs/protocol/relay-transport.md specifies them. */

export const RELAYS_PATH = '/v1/relays';
export const SUBPROTOCOL = 'potoroo.relay.1';
/** Request header: the largest answer that the gateway accepts. */
export const MAX_ANSWER_HEADER = 'relay-max-answer-bytes';
/** Request header, with the value 1. Without it, a servicer of 2.0.0 leaves a backend's close reason out of END. */
export const CLOSE_REASONS_HEADER = 'relay-close-reasons';
/** The close code with which a servicer states that it has executed no relay that it left unanswered. */
export const DRAINED_CLOSE_CODE = 4_000;

/** Anything larger is cut into parts of this size, so that a small frame does not wait behind a large payload. */
export const PART_BYTES = 32 * 1024;
export const MAX_FRAME_BYTES = 128 * 1024;
/** The initial credit of a large answer. It allows 10 MiB/s at a round-trip time of 100 ms. */
export const ANSWER_WINDOW_BYTES = 1024 * 1024;
/** The initial credit of a stream, which the gateway must be able to hold for a slow client. */
export const STREAM_WINDOW_BYTES = 256 * 1024;
/** A part costs this much credit beyond its length, so that tiny parts cannot use more memory than the window. */
const PART_OVERHEAD_BYTES = 128;

export const FRAME = {
  /** From the gateway. `value` is the number of relays, and `data` a RelayBatch. */
  BATCH: 1,
  /** From the gateway: part of a large RelayBatch of one relay. `value` is its length in the first part, else 0. */
  UPLOAD: 2,
  /** From the gateway: stop working on a relay or a stream. `value` and `data` may be a close code and its reason. */
  CANCEL: 3,
  /** From the gateway: `value` more bytes of parts may be sent. */
  CREDIT: 4,
  /** From the servicer: answers under one signature. */
  ANSWERS: 5,
  /** From the servicer: `value` consecutive relays are rejected. `data` is the error text. */
  REFUSAL: 6,
  /** From the servicer: a part of a large answer or a stream. `value` is a set of PART_FLAG. */
  PART: 7,
  /** From the servicer: closes an interval of a stream. `data` is the signature. */
  SEAL: 8,
  /** From the servicer: ends a stream. `value` is the reason, and `data` the signature and any close reason. */
  END: 9,
  /** From the servicer: send no more batches on this connection. */
  GOAWAY: 10,
} as const;

export const PART_FLAG = { ENDS_MESSAGE: 1, BINARY: 2 } as const;

/** How the payload of an answer travels. */
export const FORM = {
  INLINE: 0,
  /** The answer has the payload's hash, and the payload follows in parts. */
  PARTS: 1,
  /** The payload is inline, and is the head of a stream that follows in parts. */
  STREAM: 2,
} as const;

/** Methods of the relays that operate streams. No client can send them, and no backend receives them. */
export const STREAM_METHOD = { SOCKET: 'SOCKET', TEXT: 'TEXT', BINARY: 'BINARY', PAY: 'PAY' } as const;

export interface Frame {
  readonly type: number;
  /** The relay that the frame is about. The gateway numbers the relays of a connection. */
  readonly id: number;
  readonly value: number;
  readonly data: Uint8Array;
}

export interface FramedAnswer {
  readonly id: number;
  readonly code: number;
  readonly form: number;
  /** Lets the gateway verify the signature even if it has forgotten some of the relays. */
  readonly requestHash: Uint8Array;
  /** The payload's length. */
  readonly length: number;
  /** The payload, or its hash if the form is PARTS. */
  readonly data: Uint8Array;
}

export interface SignedAnswers {
  readonly signature: Uint8Array;
  readonly answers: readonly FramedAnswer[];
}

const ID_BYTES = 6;
const HEADER_BYTES = 1 + ID_BYTES + 4;
const ANSWER_HEADER_BYTES = ID_BYTES + 2 + 4 + HASH_BYTES;
/** The most payload bytes that always fit into one ANSWERS frame. */
export const MAX_INLINE_BYTES = MAX_FRAME_BYTES - HEADER_BYTES - SIGNATURE_BYTES - MAX_RELAYS * ANSWER_HEADER_BYTES;
const NOTHING = new Uint8Array();

export function encodeFrame(type: number, id: number, value = 0, data: Uint8Array = NOTHING): Uint8Array {
  const frame = allocateFrame(type, id, value, data.length);
  frame.set(data, HEADER_BYTES);
  return frame;
}

/** The result has a view into the bytes. @throws RELAY_MALFORMED */
export function decodeFrame(bytes: Uint8Array): Frame {
  ensure(bytes.length >= HEADER_BYTES && bytes.length <= MAX_FRAME_BYTES, 'RELAY', 'frame', 'has an invalid length');
  const type = bytes[0]!;
  ensure(type >= FRAME.BATCH && type <= FRAME.GOAWAY, 'RELAY', 'frame', 'has an unknown type');
  const [id, value] = [readUint(bytes, 1, ID_BYTES), readUint(bytes, 1 + ID_BYTES, 4)];
  return { type, id, value, data: bytes.subarray(HEADER_BYTES) };
}

export function encodeAnswersFrame({ signature, answers }: SignedAnswers): Uint8Array {
  const bytes = answers.reduce((sum, { data }) => sum + ANSWER_HEADER_BYTES + data.length, SIGNATURE_BYTES);
  const frame = allocateFrame(FRAME.ANSWERS, 0, answers.length, bytes);
  frame.set(signature, HEADER_BYTES);
  let at = HEADER_BYTES + SIGNATURE_BYTES;
  for (const { id, code, form, requestHash, length, data } of answers) {
    at = frame.writeUIntBE(id, at, ID_BYTES);
    frame[at++] = code;
    frame[at++] = form;
    at = frame.writeUInt32BE(length, at);
    frame.set(requestHash, at);
    frame.set(data, at + HASH_BYTES);
    at += HASH_BYTES + data.length;
  }
  return frame;
}

/** Decodes the content of an ANSWERS frame, with views into it. @throws RELAY_MALFORMED */
export function decodeAnswers({ value: count, data: bytes }: Frame): SignedAnswers {
  ensure(count >= 1 && count <= MAX_RELAYS, 'RELAY', 'answers', 'are too few or too many');
  const answers: FramedAnswer[] = [];
  let at = SIGNATURE_BYTES;
  while (answers.length < count) {
    const start = at + ANSWER_HEADER_BYTES;
    ensure(start <= bytes.length, 'RELAY', 'answers', 'are truncated');
    const form = bytes[at + ID_BYTES + 1]!;
    const length = readUint(bytes, at + ID_BYTES + 2, 4);
    const isInParts = form === FORM.PARTS;
    ensure(form <= FORM.STREAM && isInParts === length > PART_BYTES, 'RELAY', 'answers', 'have an invalid form');
    const end = start + (isInParts ? HASH_BYTES : length);
    answers.push({
      id: readUint(bytes, at, ID_BYTES),
      code: bytes[at + ID_BYTES]!,
      form,
      requestHash: bytes.subarray(start - HASH_BYTES, start),
      length,
      data: bytes.subarray(start, end),
    });
    at = end;
  }
  ensure(at === bytes.length, 'RELAY', 'answers', 'do not fill their frame');
  return { signature: bytes.subarray(0, SIGNATURE_BYTES), answers };
}

/** The credit that a part of this length uses. */
export function partCost(length: number): number {
  return length + PART_OVERHEAD_BYTES;
}

function allocateFrame(type: number, id: number, value: number, dataBytes: number): Buffer {
  const frame = Buffer.allocUnsafe(HEADER_BYTES + dataBytes);
  frame[0] = type;
  frame.writeUIntBE(id, 1, ID_BYTES);
  frame.writeUInt32BE(value, 1 + ID_BYTES);
  return frame;
}

function readUint(bytes: Uint8Array, start: number, length: number): number {
  let value = 0;
  for (let at = start; at < start + length; at++) value = value * 256 + bytes[at]!;
  return value;
}
