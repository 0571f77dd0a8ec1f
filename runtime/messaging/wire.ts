import { Packr, RESET_BUFFER_MODE } from 'msgpackr/pack';
import { CodedError, type ErrorRecord } from '../errors.ts';
import type { Protocol } from './protocol.ts';

/**
 * Frames between threads are msgpack, with the record shapes of the protocols used on the link. Both ends fix the
 * shapes when the link is created. Frame bytes are never hashed, signed or stored.
 */

/** The kind of an envelope. `observe` is the runtime's own request for a thread's metrics or spans. */
export const OP = { tell: 0, ask: 1, event: 2, reply: 3, error: 4, observe: 5 } as const;
export type Op = (typeof OP)[keyof typeof OP];

/** The subject of an `observe` request. It takes the place of the message type. */
export const OBSERVE = { metrics: 0, spans: 1 } as const;

/** One message on the wire. Fields are positional, because their names would be larger than their values. */
export interface WireEnvelope {
  op: Op;
  /** Position in the protocol's tells, asks or events, or of OBSERVE; 0 for replies. */
  type: number;
  /** The request id, or 0 for a one-way message or an event. */
  id: number;
  trace: string;
  /** Process-wide monotonic clock at sending, µs. 0 for replies. */
  sentUs: number;
  /** The deadline of the request on the monotonic clock, or 0 for none. */
  deadlineMs: number;
  /** The window credit that the sender spent on it, which the receiver returns. 0 for replies. */
  weight: number;
  /** Message, reply, or error record. */
  body: unknown;
}

/** The messages of one event loop turn for one peer. */
export interface Frame {
  /** The incarnation numbers of sender and receiver. A frame is discarded if either is out of date. */
  from: number;
  to: number;
  /**
   * The numbers of the receiver's events that the sender handles. Set only in the first frame of a connection, which
   * carries nothing else. Null in all other frames.
   */
  hello: number[] | null;
  /** Messages the sender has finished with since its last frame, by lane, and their weight in bytes. */
  handled: number[];
  weight: number[];
  envelopes: WireEnvelope[];
}

/** The items that a frame's header and each envelope take in its list. */
const HEADER_ITEMS = 5;
const ENVELOPE_ITEMS = 8;

const ERROR_FIELDS = ['code', 'message', 'data'];

/** The record shapes of a link: the same list, in the same order, on both ends. */
export function linkRecords(protocols: readonly Protocol[]): string[][] {
  const seen = new Set<string>();
  const records: string[][] = [];
  const add = (fields: readonly string[]): void => {
    const key = fields.join(',');
    if (fields.length === 0 || seen.has(key)) return;
    seen.add(key);
    records.push([...fields]);
  };
  add(ERROR_FIELDS);
  for (const protocol of [...protocols].sort((a, b) => (a.name < b.name ? -1 : 1))) {
    for (const spec of Object.values(protocol.tell)) add(spec.fields);
    for (const spec of Object.values(protocol.ask)) {
      add(spec.fields);
      add(spec.reply);
    }
    for (const spec of Object.values(protocol.emit)) add(spec.fields);
    for (const record of protocol.records) add(record);
  }
  return records;
}

/** Encodes and decodes the frames of one link. */
export interface FrameCodec {
  /** Returns a new buffer that can be transferred. */
  encode(frame: Frame): Uint8Array<ArrayBuffer>;
  /** @throws CodedError FRAME_MALFORMED. Binary fields are views into `bytes`. */
  decode(bytes: Uint8Array): Frame;
}

/** After a larger frame, the thread's packing buffer is released. It would count against the actor's memory limit. */
const MAX_KEPT_BYTES = 6 << 20;

/** Builds the codec of a link that uses these protocols. */
export function frameCodec(protocols: readonly Protocol[]): FrameCodec {
  const structures = linkRecords(protocols);
  const packr = new Packr({
    // The `structures` option is not enough: above 32 shapes, ids have a second byte, which works only for loaded
    // shapes.
    getStructures: () => structures,
    // A shape that is not declared is written with its definition inside the frame instead of becoming a new
    // shared record, which the other end would not know.
    maxSharedStructures: structures.length,
    // A bigint may exceed 64 bits.
    useBigIntExtension: true,
  });
  return {
    encode(frame) {
      // Every frame is packed into the same buffer and then copied out, which reduces garbage.
      const bytes = new Uint8Array(packr.pack(flatten(frame), RESET_BUFFER_MODE));
      if (bytes.length > MAX_KEPT_BYTES) packr.useBuffer(Buffer.allocUnsafeSlow(Buffer.poolSize));
      return bytes;
    },
    decode(bytes) {
      try {
        return unflatten(packr.unpack(bytes));
      } catch (cause) {
        throw new CodedError('FRAME_MALFORMED', 'a frame between threads cannot be decoded', {}, { cause });
      }
    },
  };
}

/** A frame is one list, because a record for each envelope is slower to write. */
function flatten({ from, to, hello, handled, weight: credit, envelopes }: Frame): unknown[] {
  const items: unknown[] = [from, to, hello, handled, credit];
  for (const { op, type, id, trace, sentUs, deadlineMs, weight, body } of envelopes)
    items.push(op, type, id, trace, sentUs, deadlineMs, weight, body);
  return items;
}

function unflatten(items: never[]): Frame {
  const envelopes: WireEnvelope[] = [];
  for (let at = HEADER_ITEMS; at < items.length; at += ENVELOPE_ITEMS) {
    envelopes.push({
      op: items[at]!,
      type: items[at + 1]!,
      id: items[at + 2]!,
      trace: items[at + 3]!,
      sentUs: items[at + 4]!,
      deadlineMs: items[at + 5]!,
      weight: items[at + 6]!,
      body: items[at + 7],
    });
  }
  return { from: items[0]!, to: items[1]!, hello: items[2]!, handled: items[3]!, weight: items[4]!, envelopes };
}

/** Converts an error for sending between threads, with its keys in record order. */
export function errorBody(record: ErrorRecord): ErrorRecord {
  return { code: record.code, message: record.message, data: { ...record.data } };
}

/** Cost of an envelope besides its payload, in bytes. */
const ENVELOPE_WEIGHT = 64;

/**
 * The bytes that a message counts against the window: a flat cost plus its bytes and text, searched to a depth of three
 * levels (a list of records with binary fields).
 */
export function estimateSize(body: unknown): number {
  return ENVELOPE_WEIGHT + payload(body, 3);
}

function payload(value: unknown, depth: number): number {
  if (typeof value === 'string') return value.length;
  if (typeof value !== 'object' || value === null) return 8;
  if (value instanceof Uint8Array) return value.length;
  if (depth === 0) return 8;
  let sum = 0;
  for (const item of Array.isArray(value) ? value : Object.values(value)) sum += payload(item, depth - 1);
  return sum;
}
