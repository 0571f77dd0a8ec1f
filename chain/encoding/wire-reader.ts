import type { DescMessage, MessageShape } from '@bufbuild/protobuf';
import { keepShape } from '#wasm/keep-shape.ts';
import { sharedBytes } from './shared-bytes.ts';
import { type WireField, type WireLayout, wireLayout } from './wire-layout.ts';

/** Thrown and caught here only, so it needs no stack. */
const GIVE_UP = Symbol('not read');

const MAX_TEXT_BYTES = 8_192;
/** A scratch buffer for strings. The annotation lets browser bundles, which have no Buffer, drop it if it is unused. */
const letters = /* @__PURE__ */ Buffer.alloc(MAX_TEXT_BYTES);

/**
 * Reads canonical bytes in one pass, many times faster than decoding and re-encoding. It may give up but is never
 * wrong: it returns null for non-canonical input and for rare cases (long or non-ASCII strings, fields outside
 * WireKind). Byte fields of the result are views into `bytes`.
 */
export function readCanonical<D extends DescMessage>(schema: D, bytes: Uint8Array): MessageShape<D> | null {
  const layout = wireLayout(schema);
  if (!layout) return null;
  try {
    return new Reader(bytes).message(layout, bytes.length) as MessageShape<D>;
  } catch (error) {
    if (error === GIVE_UP) return null;
    throw error;
  }
}

/** Removes a non-repeated top-level field from canonical bytes. Returns the input if the field is absent. */
export function withoutField(bytes: Uint8Array, tag: number): Uint8Array {
  const field = findField(bytes, tag);
  if (field === null) return bytes;
  const rest = sharedBytes(bytes.length - (field.end - field.start));
  rest.set(bytes.subarray(0, field.start));
  rest.set(bytes.subarray(field.end), field.start);
  return rest;
}

/** Where a field lies in a canonical message, with its tag and length. Null if it is absent. */
export function findField(bytes: Uint8Array, tag: number): { start: number; end: number } | null {
  const reader = new Reader(bytes);
  for (let start = 0; start < bytes.length;) {
    const end = reader.skip();
    if (bytes[start] === tag) return { start, end };
    start = end;
  }
  return null;
}

class Reader {
  readonly #bytes: Uint8Array;
  #at = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
    keepShape(this);
  }

  message(layout: WireLayout, end: number): Record<string, unknown> {
    const message: Record<string, unknown> = { ...layout.zero };
    for (const name of layout.lists) message[name] = [];
    let last = 0;
    while (this.#at < end) {
      const tag = this.#bytes[this.#at++]!;
      const field = layout.byTag[tag];
      // Fields are in numeric order, and only lists repeat.
      if (field === undefined || tag < last || (tag === last && !field.isList)) throw GIVE_UP;
      last = tag;
      if (field.isList) (message[field.name] as unknown[]).push(this.#delimited(field, end));
      else if (field.oneof === null) message[field.name] = this.#single(field, end);
      else if (message[field.oneof] !== layout.zero[field.oneof]) throw GIVE_UP;
      else message[field.oneof] = { case: field.name, value: this.#delimited(field, end) };
    }
    if (this.#at !== end) throw GIVE_UP;
    return message;
  }

  /** Skips a field and returns the offset of the next one. */
  skip(): number {
    const isDelimited = (this.#bytes[this.#at++]! & 7) === 2;
    const value = this.#varint();
    if (isDelimited) this.#at += Number(value);
    return this.#at;
  }

  /** A default value is left out, so it must not be written. */
  #single(field: WireField, end: number): unknown {
    switch (field.kind) {
      case 'bool':
        if (this.#varint() !== 1) throw GIVE_UP;
        return true;
      case 'uint32':
      case 'int32': {
        const value = Number(this.#varint());
        if (value === 0 || value > (field.kind === 'int32' ? 0x7fff_ffff : 0xffff_ffff)) throw GIVE_UP;
        return value;
      }
      case 'uint64':
      case 'int64': {
        const value = BigInt(this.#varint());
        if (value === 0n) throw GIVE_UP;
        return field.kind === 'int64' ? BigInt.asIntN(64, value) : value;
      }
      default: {
        const value = this.#delimited(field, end);
        if ((value as { length?: number }).length === 0 && field.kind !== 'message') throw GIVE_UP;
        return value;
      }
    }
  }

  #delimited(field: WireField, limit: number): unknown {
    const length = Number(this.#varint());
    const start = this.#at;
    const end = start + length;
    if (end > limit) throw GIVE_UP;
    if (field.layout) return this.message(field.layout, end);
    this.#at = end;
    return field.kind === 'bytes' ? this.#bytes.subarray(start, end) : this.#text(field, start, end);
  }

  #text(field: WireField, start: number, end: number): string {
    const length = end - start;
    if (length > MAX_TEXT_BYTES) throw GIVE_UP;
    let isSame = length === field.lastText.length;
    for (let i = 0; i < length; i++) {
      const code = this.#bytes[start + i]!;
      if (code > 0x7f) throw GIVE_UP;
      isSame &&= code === field.lastText.charCodeAt(i);
      letters[i] = code;
    }
    if (!isSame) field.lastText = letters.toString('latin1', 0, length);
    return field.lastText;
  }

  /** Seven bits per byte, least significant first, in the shortest form. */
  #varint(): number | bigint {
    let value = 0;
    let factor = 1;
    for (let count = 1; count <= 7; count++) {
      const byte = this.#bytes[this.#at++];
      if (byte === undefined || (byte === 0 && count > 1)) throw GIVE_UP;
      if (byte < 0x80) return value + byte * factor;
      value += (byte & 0x7f) * factor;
      factor *= 128;
    }
    return this.#longVarint(value);
  }

  /** @param low the lowest 49 bits of the value */
  #longVarint(low: number): bigint {
    let value = BigInt(low);
    for (let shift = 49n; shift < 64n; shift += 7n) {
      const byte = this.#bytes[this.#at++];
      if (byte === undefined || byte === 0) throw GIVE_UP;
      value |= BigInt(byte & 0x7f) << shift;
      if (byte < 0x80 && value < 2n ** 64n) return value;
    }
    throw GIVE_UP;
  }
}
