import { MAX_VALIDATORS } from '#chain/consensus/validators.ts';
import { ADDRESS_BYTES } from '#chain/encoding/address.ts';
import { equalBytes } from '#chain/encoding/hex.ts';
import { CodedError } from '#runtime/errors.ts';
import { MIN_OFFERED_BYTES } from '../offers.ts';

/** The position of a kind is its number on the wire. docs/protocol/p2p.md gives the fields of each. */
const KINDS = [
  // From a validator to its sentry.
  'certificate',
  'broadcast',
  'send',
  'remind',
  'forward',
  'view',
  'verified',
  'accuse',
  // From a sentry to its validator.
  'message',
  'reachable',
  'wanted',
  'refusal',
  'distant',
] as const;

/** One item on the link between a validator and its sentry. */
export interface Envelope {
  readonly kind: (typeof KINDS)[number];
  readonly addresses: readonly Uint8Array[];
  /** A field whose meaning depends on the kind. */
  readonly detail: Uint8Array;
  /** A consensus message, or empty. */
  readonly message: Uint8Array;
}

const EMPTY = new Uint8Array(0);
/** Kind u8, serial u32, number of addresses u16, length of the detail u32. */
const HEAD_BYTES = 11;

export function envelope(kind: Envelope['kind'], fields: Partial<Omit<Envelope, 'kind'>>): Envelope {
  return { kind, addresses: [], detail: EMPTY, message: EMPTY, ...fields };
}

export function envelopeBytes({ addresses, detail, message }: Envelope): number {
  return HEAD_BYTES + addresses.length * ADDRESS_BYTES + detail.length + message.length;
}

/**
 * Encodes the envelopes of one direction of a link. Large messages are numbered, and a repeat of the last one is sent
 * as its number alone.
 */
export class EnvelopeEncoder {
  #serial = 0;
  #last: Uint8Array = EMPTY;

  encode(item: Envelope): Uint8Array {
    if (item.message.length < MIN_OFFERED_BYTES) return write(item, 0);
    if (equalBytes(item.message, this.#last)) return write({ ...item, message: EMPTY }, this.#serial);
    this.#last = item.message;
    return write(item, ++this.#serial);
  }
}

export class EnvelopeDecoder {
  #serial = 0;
  #last: Uint8Array = EMPTY;

  /** @returns null for a repeat that overtook its message, and for a kind of a later release @throws FRAME_MALFORMED */
  decode(bytes: Uint8Array): Envelope | null {
    if (bytes.length < HEAD_BYTES) throw malformed();
    const view = new DataView(bytes.buffer, bytes.byteOffset);
    const [kind, serial, count] = [KINDS[view.getUint8(0)], view.getUint32(1), view.getUint16(5)];
    const detailAt = HEAD_BYTES + count * ADDRESS_BYTES;
    const messageAt = detailAt + view.getUint32(7);
    if (count > MAX_VALIDATORS || messageAt > bytes.length) throw malformed();
    const message = this.#resolve(serial, bytes.subarray(messageAt));
    if (kind === undefined || message === null) return null;
    const addresses = Array.from({ length: count }, (_, index) => {
      const at = HEAD_BYTES + index * ADDRESS_BYTES;
      return bytes.subarray(at, at + ADDRESS_BYTES);
    });
    return { kind, addresses, detail: bytes.subarray(detailAt, messageAt), message };
  }

  #resolve(serial: number, message: Uint8Array): Uint8Array | null {
    if (serial === 0) return message;
    if (message.length === 0) return serial === this.#serial ? this.#last : null;
    // A message in fragments can arrive after a later one.
    if (serial > this.#serial) [this.#serial, this.#last] = [serial, message];
    return message;
  }
}

const BY_REFERENCE = 1;

/** The detail of a NEWROUND, with its certificate or null. A plain broadcast has none. */
export function encodeBroadcastDetail(certificate: Uint8Array | null): Uint8Array {
  return Buffer.concat([Uint8Array.of(BY_REFERENCE), certificate ?? EMPTY]);
}

export function decodeBroadcastDetail(detail: Uint8Array): Uint8Array | null | undefined {
  if (detail[0] !== BY_REFERENCE) return undefined;
  return detail.length > 1 ? detail.subarray(1) : null;
}

const VIEW_BYTES = 12;

export function encodeViewDetail(height: bigint, round: number): Uint8Array {
  const view = new DataView(new ArrayBuffer(VIEW_BYTES));
  view.setBigUint64(0, height);
  view.setUint32(8, round);
  return new Uint8Array(view.buffer);
}

/** @throws FRAME_MALFORMED */
export function decodeViewDetail(detail: Uint8Array): { height: bigint; round: number } {
  if (detail.length !== VIEW_BYTES) throw malformed();
  const view = new DataView(detail.buffer, detail.byteOffset);
  return { height: view.getBigUint64(0), round: view.getUint32(8) };
}

function write({ kind, addresses, detail, message }: Envelope, serial: number): Uint8Array {
  const head = new DataView(new ArrayBuffer(HEAD_BYTES));
  head.setUint8(0, KINDS.indexOf(kind));
  head.setUint32(1, serial);
  head.setUint16(5, addresses.length);
  head.setUint32(7, detail.length);
  return Buffer.concat([new Uint8Array(head.buffer), ...addresses, detail, message]);
}

function malformed(): CodedError {
  return new CodedError('FRAME_MALFORMED', 'a peer sent a malformed envelope on a sentry link');
}
