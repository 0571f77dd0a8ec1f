/**
 * The frames of consensus protocol 1.2. Numbers are big-endian, an id is a SHA-256, an address has 20 bytes, and a list
 * starts with a one-byte count.
 *
 *   ANNOUNCE  id, size u32, step u32, deadline u32, parent, children, neighbours
 *   BODY      id, then a fragment as in FRAME_PART
 *   HAVE      id
 *   WANT      id
 *   BRIEF     id of the certificate, its offset u32, the message without it
 */

import { ADDRESS_BYTES } from '#chain/encoding/address.ts';
import { fromHex, toHex } from '#chain/encoding/hex.ts';
import { CodedError } from '#runtime/errors.ts';
import { encodeFrame } from '#runtime/formats/frame.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import { MessageReassembler } from '../fragmentation.ts';
import { FRAME_ANNOUNCE, FRAME_BODY, FRAME_BRIEF, FRAME_HAVE, FRAME_WANT } from '../frame-kinds.ts';

const ID_BYTES = 32;
/** No member of a tree of 1,000 validators has more than 15 children. */
export const MAX_CHILDREN = 16;
export const MAX_NEIGHBOURS = 8;
/** A NEWROUND without its certificate has about 200 bytes, and 80 more with a VRF proof. */
export const MAX_BRIEF_BYTES = 4_096;

/** A member's place in the tree of one message. The id and the addresses are hex. */
export interface Announce {
  readonly kind: 'announce';
  readonly id: string;
  readonly size: number;
  /** The time allowed for one hop. */
  readonly stepMs: number;
  /** The time from this frame's arrival until the author answers requests. */
  readonly deadlineMs: number;
  readonly parent: string;
  readonly children: readonly string[];
  readonly neighbours: readonly string[];
}

export interface Brief {
  readonly kind: 'brief';
  readonly id: string;
  readonly offset: number;
  readonly rest: Uint8Array;
}

/** A complete body whose hash is `id`. */
export interface Body {
  readonly kind: 'body';
  readonly id: string;
  readonly body: Uint8Array;
}

export type TreeControl = Announce | { readonly kind: 'have' | 'want'; readonly id: string };
/** The small frames, which overtake bodies. */
export type ControlFrame = TreeControl | Brief;
export type TreeFrame = ControlFrame | Body;

export function isTreeFrame(kind: number): boolean {
  return kind >= FRAME_ANNOUNCE && kind <= FRAME_BRIEF;
}

export function encodeControl(frame: ControlFrame): Uint8Array {
  switch (frame.kind) {
    case 'have':
      return encodeFrame(FRAME_HAVE, fromHex(frame.id));
    case 'want':
      return encodeFrame(FRAME_WANT, fromHex(frame.id));
    case 'brief':
      return encodeFrame(FRAME_BRIEF, fromHex(frame.id + uintHex(frame.offset, 4) + toHex(frame.rest)));
    case 'announce': {
      const numbers = [frame.size, frame.stepMs, frame.deadlineMs].map((value) => uintHex(value, 4));
      const lists = [frame.children, frame.neighbours].map((list) => uintHex(list.length, 1) + list.join(''));
      return encodeFrame(FRAME_ANNOUNCE, fromHex([frame.id, ...numbers, frame.parent, ...lists].join('')));
    }
  }
}

function uintHex(value: number, bytes: number): string {
  return value.toString(16).padStart(2 * bytes, '0');
}

/** Decodes the tree frames of one stream. It holds the fragments of at most one body. */
export class TreeFrameDecoder {
  readonly #maxMessageBytes: number;
  readonly #parts: MessageReassembler;
  /** The id of the body whose fragments are arriving. */
  #partialId: string | undefined;

  constructor(maxMessageBytes: number) {
    this.#maxMessageBytes = maxMessageBytes;
    this.#parts = new MessageReassembler(maxMessageBytes);
  }

  /** @returns undefined for a fragment that does not complete its body @throws FRAME_MALFORMED, FRAME_TOO_LARGE */
  decode(kind: number, payload: Uint8Array): TreeFrame | undefined {
    const reader = new FieldReader(payload);
    const id = toHex(reader.bytes(ID_BYTES));
    if (kind === FRAME_BODY) return this.#addFragment(id, reader.rest());
    if (kind === FRAME_BRIEF) return readBrief(id, reader);
    const frame: TreeControl =
      kind === FRAME_ANNOUNCE ? this.#readAnnounce(id, reader) : { kind: kind === FRAME_HAVE ? 'have' : 'want', id };
    if (reader.rest().length > 0) throw malformed('a frame with trailing bytes');
    return frame;
  }

  #readAnnounce(id: string, reader: FieldReader): Announce {
    const size = reader.uint32();
    if (size > this.#maxMessageBytes) {
      throw new CodedError('FRAME_TOO_LARGE', `a peer announced a message larger than ${this.#maxMessageBytes} bytes`);
    }
    return {
      kind: 'announce',
      id,
      size,
      stepMs: reader.uint32(),
      deadlineMs: reader.uint32(),
      parent: reader.address(),
      children: reader.addresses(MAX_CHILDREN),
      neighbours: reader.addresses(MAX_NEIGHBOURS),
    };
  }

  #addFragment(id: string, fragment: Uint8Array): Body | undefined {
    if (id !== (this.#partialId ?? id)) throw malformed('fragments of two bodies at once');
    const body = this.#parts.add(fragment);
    this.#partialId = body ? undefined : id;
    if (body === undefined) return undefined;
    if (toHex(sha256(body)) !== id) throw malformed('a body that does not match its hash');
    return { kind: 'body', id, body };
  }
}

function readBrief(id: string, reader: FieldReader): Brief {
  const offset = reader.uint32();
  const rest = reader.rest();
  if (rest.length > MAX_BRIEF_BYTES) {
    throw new CodedError('FRAME_TOO_LARGE', `a peer sent a brief message larger than ${MAX_BRIEF_BYTES} bytes`);
  }
  if (offset > rest.length) throw malformed('a certificate offset outside its message');
  // Copied, because the payload may be a view of a much larger buffer.
  return { kind: 'brief', id, offset, rest: new Uint8Array(rest) };
}

class FieldReader {
  readonly #payload: Uint8Array;
  #at = 0;

  constructor(payload: Uint8Array) {
    this.#payload = payload;
  }

  bytes(count: number): Uint8Array {
    if (this.#at + count > this.#payload.length) throw malformed('a truncated frame');
    this.#at += count;
    return this.#payload.subarray(this.#at - count, this.#at);
  }

  uint32(): number {
    return this.bytes(4).reduce((value, byte) => value * 256 + byte, 0);
  }

  address(): string {
    return toHex(this.bytes(ADDRESS_BYTES));
  }

  addresses(limit: number): string[] {
    const length = this.bytes(1)[0]!;
    if (length > limit) throw malformed(`a list of more than ${limit} addresses`);
    return Array.from({ length }, () => this.address());
  }

  rest(): Uint8Array {
    return this.#payload.subarray(this.#at);
  }
}

function malformed(what: string): CodedError {
  return new CodedError('FRAME_MALFORMED', `a peer sent ${what}`);
}
